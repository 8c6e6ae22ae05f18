package org.pdtoolkit.member.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * The replicated list of members.
 *
 * <p>Each member is stored in {@link Space#META} under {@code member/} plus its eight-byte id. The
 * ids of removed members are stored under {@code removed/}. Only the apply thread modifies the
 * list; any thread may read {@link #members()}.
 */
public final class Membership {
    private static final Bytes PREFIX = Bytes.utf8("member/");
    private static final Bytes REMOVED_PREFIX = Bytes.utf8("removed/");

    private final TreeMap<Long, Member> byId = new TreeMap<>(Long::compareUnsigned);
    private final Consumer<List<Member>> onChange;
    private final Set<Long> removed = ConcurrentHashMap.newKeySet();
    private volatile List<Member> members = List.of();

    public Membership(Consumer<List<Member>> onChange) {
        this.onChange = onChange;
    }

    /** Returns the members in id order. Thread-safe. */
    public List<Member> members() {
        return members;
    }

    public Member find(long id) {
        for (Member member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /**
     * Returns a member's name for log messages, or its id if it has not published a name.
     * Thread-safe.
     */
    public String nameOf(long id) {
        if (id == 0) {
            return "none";
        }
        Member known = find(id);
        return known == null || known.name().isEmpty() ? Long.toHexString(id) : known.name();
    }

    /**
     * Returns whether the id belongs to a removed member. Such ids are never reused. Thread-safe.
     */
    public boolean isRemoved(long id) {
        return removed.contains(id);
    }

    /** Returns the ids of all removed members. Thread-safe. */
    public Set<Long> removed() {
        return Set.copyOf(removed);
    }

    /** Reloads the list from the store, at startup or after a snapshot was installed. */
    public void load(OrderedStore.View view) {
        byId.clear();
        Iterator<OrderedStore.Pair> pairs = view.scan(Space.META, PREFIX, PREFIX.prefixEnd());
        while (pairs.hasNext()) {
            Member member = MemberCodec.decode(pairs.next().value());
            byId.put(member.id(), member);
        }
        removed.clear();
        pairs = view.scan(Space.META, REMOVED_PREFIX, REMOVED_PREFIX.prefixEnd());
        while (pairs.hasNext()) {
            byte[] key = pairs.next().key().toArray();
            removed.add(Bytes.copyOf(key, REMOVED_PREFIX.size(), key.length).toLong());
        }
        publish();
    }

    /** Sets the initial members, which are used until the first log entries are applied. */
    public void seed(Collection<Member> initial) {
        initial.forEach(member -> byId.put(member.id(), member));
        publish();
    }

    /** Applies a committed, validated membership change and adds its writes to {@code batch}. */
    public void apply(ConfChange change, Batch batch) {
        Member carried = MemberChange.of(change).member();
        for (Change c : change.changes()) {
            switch (c.type()) {
                case ADD_NODE, ADD_LEARNER_NODE -> {
                    boolean learner = c.type() == ChangeType.ADD_LEARNER_NODE;
                    Member known = byId.get(c.nodeId());
                    put(carried == null ? known : added(carried, known), learner, batch);
                }
                case REMOVE_NODE -> remove(c.nodeId(), batch);
                case UPDATE_NODE -> {
                    Member known = byId.get(c.nodeId());
                    put(withPeerUrls(known, carried.peerUrls()), known.learner(), batch);
                }
            }
        }
        publish();
    }

    /**
     * Returns the record to store for an added member. If the member is an initial member that has
     * already published its client URLs, those URLs are kept.
     */
    private static Member added(Member added, Member known) {
        List<String> clients = known == null ? List.of() : known.clientUrls();
        return new Member(added.id(), added.name(), added.peerUrls(), clients, added.learner());
    }

    private static Member withPeerUrls(Member known, List<String> peerUrls) {
        return new Member(known.id(), known.name(), peerUrls, known.clientUrls(), known.learner());
    }

    private void remove(long id, Batch batch) {
        byId.remove(id);
        removed.add(id);
        batch.delete(Space.META, key(id));
        batch.put(Space.META, REMOVED_PREFIX.concat(Bytes.ofLong(id)), Bytes.EMPTY);
    }

    /** Records a member's published name and client URLs. Its peer URLs do not change. */
    public void publish(Member self, Batch batch) {
        Member known = byId.get(self.id());
        if (known != null) {
            put(
                    new Member(known.id(), self.name(), known.peerUrls(), self.clientUrls(), false),
                    known.learner(),
                    batch);
            publish();
        }
    }

    private void put(Member member, boolean learner, Batch batch) {
        Member recorded =
                new Member(
                        member.id(),
                        member.name(),
                        member.peerUrls(),
                        member.clientUrls(),
                        learner);
        byId.put(member.id(), recorded);
        batch.put(Space.META, key(member.id()), MemberCodec.encode(recorded));
    }

    private void publish() {
        List<Member> list = new ArrayList<>(byId.values());
        list.sort(Comparator.comparing(Member::id, Long::compareUnsigned));
        members = List.copyOf(list);
        onChange.accept(members);
    }

    /** Returns whether a {@code META} key belongs to a current or removed member. */
    public static boolean isRecord(Bytes key) {
        return key.startsWith(PREFIX) || key.startsWith(REMOVED_PREFIX);
    }

    public static Bytes key(long id) {
        return PREFIX.concat(Bytes.ofLong(id));
    }
}
