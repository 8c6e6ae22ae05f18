package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * The sequence of member lists, reconstructed from the members' stores. Checks that all members
 * agree on the sequence, that each step is one change, and that no removed member returns.
 */
final class MemberHistory {
    /**
     * How long a removed leader may keep serving after all voters have applied its removal. Allows
     * for clock skew.
     */
    private static final long GRACE = 2 * World.SECOND;

    private static final Bytes REMOVED = Bytes.utf8("removed/");

    /** The member list and the removed ids as of an applied index. */
    record Version(long index, List<Member> members, Set<Long> removed) {
        Set<Long> ids(boolean learners) {
            Set<Long> ids = new TreeSet<>();
            members.stream().filter(m -> m.learner() == learners).forEach(m -> ids.add(m.id()));
            return ids;
        }

        Set<Long> voters() {
            return ids(false);
        }

        boolean isSame(Version other) {
            return members.equals(other.members) && removed.equals(other.removed);
        }
    }

    private final World world;
    private final int founders;
    private final TreeMap<Long, Version> versions = new TreeMap<>();
    private final Map<Long, Long> removedAt = new HashMap<>();

    /**
     * For each membership change, by log index: the voters of the new configuration that have not
     * applied the change yet.
     */
    private final TreeMap<Long, Set<Long>> unaware = new TreeMap<>();

    /**
     * For each removed member id: the time at which the last remaining voter applied the removal.
     */
    private final Map<Long, Long> goneSince = new HashMap<>();

    /**
     * @param founders the number of initial members, each of which is added by one log entry
     */
    MemberHistory(World world, int founders) {
        this.world = world;
        this.founders = founders;
    }

    /**
     * Returns the latest member list that any member has applied, or {@code null} if none has been
     * applied yet.
     */
    Version latest() {
        return versions.isEmpty() ? null : versions.lastEntry().getValue();
    }

    boolean isRemoved(long id) {
        return removedAt.containsKey(id);
    }

    /**
     * Returns whether {@code list} equals a member list that was in effect at log index {@code
     * index} or later.
     */
    boolean isSince(long index, List<Member> list) {
        return versions.tailMap(versions.floorKey(index)).values().stream()
                .anyMatch(version -> version.members().equals(list));
    }

    /**
     * Like {@link #isSince}, for a list in which the responder must have filled in its own entry.
     */
    boolean isListedSince(long index, List<Member> list, Node responder) {
        List<String> urls = List.of(SimulationOptions.clientUrlOf(responder.address));
        UnaryOperator<Member> listed =
                member ->
                        member.id() == responder.memberId()
                                ? new Member(
                                        member.id(),
                                        responder.name,
                                        member.peerUrls(),
                                        urls,
                                        member.learner())
                                : member;
        return versions.tailMap(versions.floorKey(index)).values().stream()
                .anyMatch(version -> version.members().stream().map(listed).toList().equals(list));
    }

    // ---- stored member lists ------------------------------------------------------------------

    /** Checks the member list that a member has just stored or loaded. */
    void onStored(Node node, OrderedStore store) {
        AppliedState at = store.applied();
        if (at.index() < founders) {
            return;
        }
        Version now = read(at.index(), store);
        ConfState core = ConfStateCodec.decode(at.confState());
        world.check(
                new TreeSet<>(core.voters()).equals(now.voters())
                        && new TreeSet<>(core.learners()).equals(now.ids(true))
                        && core.votersOutgoing().isEmpty(),
                () ->
                        node.name
                                + " has applied "
                                + core
                                + " at "
                                + at.index()
                                + " and stores "
                                + now);
        Map.Entry<Long, Version> known = versions.floorEntry(at.index());
        if (known != null && versions.lastKey() >= at.index()) {
            world.check(
                    known.getValue().isSame(now),
                    () ->
                            "members differ at "
                                    + at.index()
                                    + ": "
                                    + known
                                    + ", at "
                                    + node.name
                                    + now);
        } else if (known == null || !known.getValue().isSame(now)) {
            extend(known == null ? null : known.getValue(), now);
        }
    }

    private static Version read(long index, OrderedStore store) {
        try (OrderedStore.View view = store.view()) {
            Set<Long> removed = new TreeSet<>();
            Iterator<OrderedStore.Pair> pairs = view.scan(Space.META, REMOVED, REMOVED.prefixEnd());
            while (pairs.hasNext()) {
                byte[] key = pairs.next().key().toArray();
                removed.add(Bytes.copyOf(key, REMOVED.size(), key.length).toLong());
            }
            return new Version(index, StoredGroup.members(view), removed);
        }
    }

    private void extend(Version before, Version now) {
        versions.put(now.index(), now);
        world.trace(now.members().hashCode());
        for (Member member : now.members()) {
            world.check(
                    !now.removed().contains(member.id()), () -> "a removed member is back: " + now);
        }
        if (before == null) {
            return;
        }
        world.count("members.versions");
        Set<Long> gone = new TreeSet<>(now.removed());
        gone.removeAll(before.removed());
        Set<Member> changed = new HashSet<>(now.members());
        before.members().forEach(changed::remove);
        boolean one = gone.size() + changed.size() == 1;
        boolean kept = now.removed().containsAll(before.removed());
        world.check(one && kept, () -> "not one change: from " + before + " to " + now);
        for (long id : gone) {
            removedAt.put(id, now.index());
            unaware.values().forEach(voters -> voters.remove(id));
        }
        if (!gone.isEmpty() || !now.voters().equals(before.voters())) {
            unaware.put(now.index(), now.voters());
        }
    }

    /**
     * Returns the ids of the voters that have yet to apply a member removal or a change to the set
     * of voters.
     */
    Set<Long> unaware() {
        Set<Long> all = new TreeSet<>();
        unaware.values().forEach(all::addAll);
        return all;
    }

    /** Records that a member has applied the log up to {@code index}. */
    void onApplied(long id, long index) {
        if (unaware.isEmpty()) {
            return;
        }
        unaware.headMap(index, true).values().forEach(voters -> voters.remove(id));
        unaware.values().removeIf(Set::isEmpty);
        removedAt.forEach((gone, removal) -> {
            if (!unaware.containsKey(removal)) {
                goneSince.putIfAbsent(gone, world.now());
            }
        });
    }

    boolean isChange(long index) {
        return versions.containsKey(index);
    }

    // ---- checks on removed members ------------------------------------------------------------

    /**
     * Fails the run if a removed member served a request too late: more than {@link #GRACE} after
     * all voters had applied its removal.
     *
     * @param asked the time at which the request was sent
     */
    void checkMayAnswer(Node node, long asked) {
        Long since = goneSince.get(node.memberId());
        world.check(
                since == null || asked <= since + GRACE,
                () -> node.name + " serves, although it was removed and all others know");
    }

    /**
     * Checks that a new leader was elected by a majority. The votes must form a majority in at
     * least one of the membership configurations that the leader may have been using.
     */
    void checkElected(Node node, Set<Long> voters, long appliedBefore, LogStore log) {
        Map.Entry<Long, Version> known = versions.floorEntry(appliedBefore);
        if (known == null) {
            return;
        }
        List<Set<Long>> groups = new ArrayList<>();
        versions.tailMap(known.getKey()).values().forEach(v -> groups.add(v.voters()));
        groups.addAll(groupsAhead(log));
        world.check(
                groups.stream().anyMatch(group -> isMajority(voters, group)),
                () -> node.name + " is made leader by " + voters + " of " + groups);
    }

    private static boolean isMajority(Set<Long> voters, Set<Long> group) {
        return voters.stream().filter(group::contains).count() > group.size() / 2;
    }

    /**
     * Returns the voter sets of the membership changes that are in the log but not yet in any
     * member's store. These count too, because the Raft core uses a new configuration before it is
     * stored.
     */
    private List<Set<Long>> groupsAhead(LogStore log) {
        List<Set<Long>> groups = new ArrayList<>();
        Set<Long> group = latest().voters();
        long from = Math.max(log.firstIndex(), versions.lastKey() + 1);
        if (from > log.lastIndex()) {
            // The node won an old election and has not yet received the later entries.
            return groups;
        }
        for (LogRecord record : log.read(from, log.lastIndex() + 1, Long.MAX_VALUE)) {
            EntryType type = EntryType.values()[record.kind()];
            if (type != EntryType.NORMAL) {
                byte[] data = record.data().toArray();
                Entry entry = new Entry(record.term(), record.index(), type, data);
                for (Change change : ConfChange.decode(entry).changes()) {
                    group = new TreeSet<>(group);
                    switch (change.type()) {
                        case ADD_NODE -> group.add(change.nodeId());
                        case REMOVE_NODE -> group.remove(change.nodeId());
                        default -> {}
                    }
                    groups.add(group);
                }
            }
        }
        return groups;
    }
}
