package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore.SnapshotId;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;

/**
 * The facts that {@code inspect} collects from a data directory.
 *
 * @param name the member's name, or an empty string if it has not published one
 * @param removed whether the member has stored or applied its own removal
 * @param members the members and their roles as of the applied index
 */
record Inspection(
        SourceDirectory source,
        Optional<ClusterIdentity> identity,
        String name,
        History history,
        boolean removed,
        Log log,
        AppliedState applied,
        List<MemberRole> members,
        DiskUsage bytes,
        Content content) {

    /**
     * The Raft hard state and the first and last position of the Raft log. The first and last term
     * are 0 if the log has no entries.
     */
    record Log(
            HardState hard,
            long baseIndex,
            long baseTerm,
            long firstIndex,
            long lastIndex,
            long firstTerm,
            long lastTerm) {
        long entries() {
            return lastIndex - baseIndex;
        }

        static Log of(LogStore log) {
            long first = log.firstIndex();
            long last = log.lastIndex();
            boolean some = last >= first;
            return new Log(
                    log.hardState(),
                    first - 1,
                    log.term(first - 1),
                    first,
                    last,
                    some ? log.term(first) : 0,
                    some ? log.term(last) : 0);
        }
    }

    /**
     * A member and its role in the Raft group.
     *
     * @param role {@code voter}, {@code learner}, {@code outgoing} for a voter that is being
     *     removed, or {@code none}
     */
    record MemberRole(Member member, String role) {}

    /**
     * Sizes on disk: the live key-value pairs, the whole key-value store, and the whole data
     * directory.
     */
    record DiskUsage(long stateLive, long stateTotal, long directory) {}

    /** The number of regions and the size of their metadata. */
    record Regions(long count, long bytes) {}

    /**
     * The results of scanning the stored data: key-value statistics for each {@link Space}, region
     * totals, the latest Raft snapshot, and any decoding errors.
     */
    record Content(
            Map<Space, SpaceStats> spaces,
            Regions regions,
            Optional<SnapshotId> snapshot,
            List<String> notes) {}

    static Inspection of(SourceDirectory source) throws IOException {
        Storage storage = source.storage();
        List<String> notes = new ArrayList<>();
        Optional<ClusterIdentity> identity =
                decodeOrNote(() -> StoredGroup.identity(storage.log()), Optional.empty(), notes);
        Map<Space, SpaceStats> spaces = new EnumMap<>(Space.class);
        List<Member> members;
        AppliedState applied;
        History history = History.NONE;
        boolean removed = false;
        try (OrderedStore.View view = storage.ordered().view()) {
            applied = view.applied();
            members = decodeOrNote(() -> StoredGroup.members(view), List.of(), notes);
            if (identity.isPresent()) {
                ClusterIdentity self = identity.get();
                history =
                        decodeOrNote(
                                () -> StoredGroup.history(view, storage.log(), self),
                                history,
                                notes);
                removed =
                        decodeOrNote(
                                () -> StoredGroup.isRemoved(view, source.path(), self.memberId()),
                                false,
                                notes);
            }
            for (Space space : Space.values()) {
                SpaceStats tally = new SpaceStats();
                Iterator<OrderedStore.Pair> pairs = view.scan(space, null, null);
                pairs.forEachRemaining(tally::add);
                spaces.put(space, tally);
            }
        }
        ConfState group =
                decodeOrNote(
                        () -> ConfStateCodec.decode(applied.confState()), ConfState.EMPTY, notes);
        SortedRegions regions = new SortedRegions(storage.regions());
        regions.damage().ifPresent(notes::add);
        OrderedStore.Usage usage = storage.ordered().usage();
        String name =
                members.stream()
                        .filter(m -> identity.isPresent() && m.id() == identity.get().memberId())
                        .map(Member::name)
                        .findFirst()
                        .orElse("");
        return new Inspection(
                source,
                identity,
                name,
                history,
                removed,
                Log.of(storage.log()),
                applied,
                parts(members, group),
                new DiskUsage(usage.liveBytes(), usage.totalBytes(), sizeOf(source.path())),
                new Content(
                        spaces,
                        new Regions(regions.count(), regions.bytes()),
                        storage.snapshots().latest(),
                        notes));
    }

    private static <T> T decodeOrNote(Supplier<T> reading, T otherwise, List<String> notes) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            if (!notes.contains(e.getMessage())) {
                notes.add(e.getMessage());
            }
            return otherwise;
        }
    }

    /**
     * Lists the members with their roles. If a member is in the Raft configuration but its details
     * are not stored yet, only its id is filled in.
     */
    private static List<MemberRole> parts(List<Member> members, ConfState group) {
        List<MemberRole> parts = new ArrayList<>();
        for (Member member : members) {
            parts.add(new MemberRole(member, role(member.id(), group)));
        }
        Stream.of(group.voters(), group.votersOutgoing(), group.learners())
                .flatMap(List::stream)
                .distinct()
                .filter(id -> members.stream().noneMatch(m -> m.id() == id))
                .map(id -> new Member(id, "", List.of(), List.of(), false))
                .forEach(member -> parts.add(new MemberRole(member, role(member.id(), group))));
        return parts;
    }

    private static String role(long id, ConfState group) {
        if (group.voters().contains(id)) {
            return "voter";
        }
        if (group.learners().contains(id) || group.learnersNext().contains(id)) {
            return "learner";
        }
        return group.votersOutgoing().contains(id) ? "outgoing" : "none";
    }

    private static long sizeOf(Path directory) throws IOException {
        long size = 0;
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (Files.isRegularFile(entry)) {
                    size += Files.size(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !entry.endsWith(EtcdLayout.LOST_AND_FOUND)) {
                    size += sizeOf(entry);
                }
            }
        }
        return size;
    }
}
