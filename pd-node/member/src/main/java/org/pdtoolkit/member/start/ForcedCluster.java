package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Implements force-new-cluster, which makes a surviving member the only member. Appends the removal
 * of all other members and a new history to the log, and marks the whole log as committed. Ids and
 * data are kept.
 *
 * <p>Entries that the survivor never received are lost. Its uncommitted entries are kept, because
 * the old leader may have acknowledged them to a client.
 *
 * <p>The flag takes effect only once, because this member cannot tell whether the others are lost
 * or just down. A marker file records that it was applied, and a start without the flag deletes the
 * marker.
 */
public final class ForcedCluster {
    /**
     * Name of the file in the data directory that records that force-new-cluster has been applied.
     */
    public static final String MARKER = "force-new-cluster.done";

    private static final String MARKER_TEXT =
            "force-new-cluster has acted on this data directory and is ignored while this file"
                    + " exists.\nDelete it only if the quorum is lost for good again.\n";

    private static final Logger LOG = LogManager.getLogger(ForcedCluster.class);

    private ForcedCluster() {}

    /** Returns a sentence to append to a refusal if force-new-cluster is set but ignored. */
    public static String whyIgnored(NodeOptions options) {
        return options.forceNewCluster() && !isDue(options)
                ? ". force-new-cluster is ignored while "
                        + options.dataDir().resolve(MARKER)
                        + " exists"
                : "";
    }

    /** Returns whether force-new-cluster is set and has not been applied yet. */
    public static boolean isDue(NodeOptions options) {
        return options.forceNewCluster() && !Files.exists(options.dataDir().resolve(MARKER));
    }

    /**
     * Removes the other members if force-new-cluster is set and has not been applied yet. Call at
     * every start.
     *
     * @param check runs before the log is changed, and may throw. Its arguments are the members
     *     that the unapplied entries add or update, and the voters at the end of the log
     * @param historyEntries creates the entries that begin the new history, given the first index
     * @throws NodeStartException if this member was removed, or the marker file cannot be written
     *     or deleted
     */
    public static void onStart(
            NodeOptions options,
            LogStore log,
            AppliedState applied,
            long self,
            BiConsumer<List<Member>, Set<Long>> check,
            LongFunction<List<byte[]>> historyEntries) {
        Path marker = options.dataDir().resolve(MARKER);
        try {
            if (!options.forceNewCluster()) {
                if (Files.deleteIfExists(marker)) {
                    DurableFiles.syncDirectory(options.dataDir());
                }
            } else if (Files.exists(marker)) {
                LOG.warn(
                        "force-new-cluster is ignored because it was already applied to"
                                + " this data directory; remove the setting. If the cluster has"
                                + " permanently lost its quorum again, delete {} and restart with"
                                + " force-new-cluster",
                        marker);
            } else {
                // Remove the others first, then write the marker file. After a crash between the
                // two steps the removal is repeated, which is safe because no new member can have
                // joined yet.
                DurableFiles.createDirectories(options.dataDir());
                removeOthers(log, applied, self, check, historyEntries);
                LostDataGuard.accept(options.dataDir());
                DurableFiles.replace(marker, MARKER_TEXT.getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new NodeStartException(
                    "cannot update " + marker + ": " + e + "; check permissions and free space", e);
        }
    }

    private static void removeOthers(
            LogStore log,
            AppliedState applied,
            long self,
            BiConsumer<List<Member>, Set<Long>> check,
            LongFunction<List<byte[]>> historyEntries) {
        Members members = new Members(ConfStateCodec.decode(applied.confState()));
        LogScan.after(log, applied.index()).forEach(members::follow);
        if (!members.all.contains(self)) {
            throw new NodeStartException(
                    "--force-new-cluster: this member was removed from the cluster, so"
                            + " its data cannot be used; use the data dir of another member");
        }
        Set<Long> voters = new LinkedHashSet<>(members.all);
        voters.removeAll(members.learners);
        check.accept(members.logged, voters);
        long term = Math.max(log.hardState().term(), log.term(log.lastIndex()));
        List<LogRecord> records = new ArrayList<>();
        for (ConfChange change : members.changes(self)) {
            records.add(
                    new LogRecord(
                            term,
                            log.lastIndex() + 1 + records.size(),
                            EntryType.CONF_CHANGE_V2.ordinal(),
                            Bytes.wrap(change.encode())));
        }
        long index = log.lastIndex() + 1 + records.size();
        for (byte[] data : historyEntries.apply(index)) {
            records.add(new LogRecord(term, index++, EntryType.NORMAL.ordinal(), Bytes.wrap(data)));
        }
        long vote = term == log.hardState().term() ? log.hardState().vote() : 0;
        log.append(new HardState(term, vote, log.lastIndex() + records.size()), records);
        LOG.warn(
                "force-new-cluster: removed {} other members; this member continues alone. Remove"
                        + " the setting, then add new members",
                members.all.size() - 1);
    }

    /**
     * Computes the set of member ids by replaying the membership changes up to the end of the log.
     */
    private static final class Members {
        final Set<Long> all = new LinkedHashSet<>();
        final Set<Long> learners = new LinkedHashSet<>();
        final List<Member> logged = new ArrayList<>();

        Members(ConfState applied) {
            all.addAll(applied.voters());
            all.addAll(applied.votersOutgoing());
            all.addAll(applied.learners());
            learners.addAll(applied.learners());
        }

        void follow(Entry entry) {
            if (entry.type() == EntryType.NORMAL) {
                return;
            }
            ConfChange decoded = ConfChange.decode(entry);
            Member member = MemberChange.of(decoded).member();
            if (member != null) {
                logged.add(member);
            }
            for (Change change : decoded.changes()) {
                switch (change.type()) {
                    case ADD_NODE -> {
                        all.add(change.nodeId());
                        learners.remove(change.nodeId());
                    }
                    case ADD_LEARNER_NODE -> {
                        all.add(change.nodeId());
                        learners.add(change.nodeId());
                    }
                    case REMOVE_NODE -> {
                        all.remove(change.nodeId());
                        learners.remove(change.nodeId());
                    }
                    case UPDATE_NODE -> {
                        // The set of members does not change.
                    }
                }
            }
        }

        List<ConfChange> changes(long self) {
            byte[] nothing = new MemberChange(0, 0, null).encode();
            List<ConfChange> changes = new ArrayList<>();
            if (learners.contains(self)) {
                changes.add(ConfChange.of(ChangeType.ADD_NODE, self, nothing));
            }
            all.stream()
                    .filter(id -> id != self)
                    .forEach(id -> changes.add(ConfChange.of(ChangeType.REMOVE_NODE, id, nothing)));
            return changes;
        }
    }
}
