package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Prepares force-new-cluster on a directory whose state is intact, but whose log is missing,
 * damaged or too short.
 *
 * <p>The first write is the {@code lost-data} marker, which only force-new-cluster deletes. After
 * an interruption, the member therefore cannot serve without moving ids and timestamps ahead.
 *
 * <p>The readable entries of a damaged log are copied to a storage in the subdirectory {@code
 * salvaged-log} before that log is moved aside, and from there to the new log.
 */
final class LostLog {

    private static final String COPY = "salvaged-log";
    private static final String PARTIAL_COPY = COPY + DurableFiles.TEMPORARY;
    private static final int COPY_BYTES = 1 << 20;

    private final NodeOptions options;
    private final Path directory;
    private final ClusterIdentity identity;
    private final Optional<CommitMark> mark;

    private LostLog(NodeOptions options, ClusterIdentity identity, Optional<CommitMark> mark) {
        this.options = options;
        this.directory = options.dataDir();
        this.identity = identity;
        this.mark = mark;
    }

    /**
     * Writes the marker, and moves a damaged log aside. The caller must then reopen the storage.
     */
    static LostLog begin(NodeOptions options, Storage storage, Instant now) throws IOException {
        Path directory = options.dataDir();
        Optional<CommitMark> mark = CommitMark.read(directory);
        boolean damaged = LogRemains.isDamaged(storage);
        if (damaged && storage.filesOfLog().isEmpty()) {
            throw new StorageException.Corrupt(
                    directory + ": the Raft log is damaged, and this backend cannot set it aside");
        }
        LogRemains remains = LogRemains.of(storage);
        Optional<ClusterIdentity> logged =
                isInterrupted(directory)
                        ? identityOfCopy(options)
                        : remains.log().flatMap(StoredGroup::identity);
        ClusterIdentity identity =
                logged.or(() -> mark.map(CommitMark::identity))
                        .orElseGet(() -> identityByName(options, storage));
        RemovalShutdown.requireNotRemoved(options, identity.memberId());
        StopMarker.LOST_DATA.write(
                directory,
                identity.memberId(),
                "the Raft log was lost, and the start with --force-new-cluster was"
                        + " interrupted: repeat it");
        if (damaged) {
            if (!isInterrupted(directory)
                    && remains.lastIndex() > storage.ordered().applied().index()) {
                saveCopy(options, identity, remains, storage.ordered().applied());
            }
            setAside(storage.filesOfLog(), directory.resolve(RepairState.setAsideName(now)));
        }
        return new LostLog(options, identity, mark);
    }

    /** Returns whether entries were saved from a damaged log, and may not be in the new log yet. */
    static boolean isInterrupted(Path directory) {
        return Files.isDirectory(directory.resolve(COPY));
    }

    private static void saveCopy(
            NodeOptions options, ClusterIdentity identity, LogRemains remains, AppliedState applied)
            throws IOException {
        Path incomplete = options.dataDir().resolve(PARTIAL_COPY);
        Directories.deleteAll(incomplete);
        try (Storage copy = options.storage().open(incomplete)) {
            copy.log().initialize(identity.encode());
            copy(remains.log().orElseThrow(), applied, remains.lastIndex(), copy.log());
        }
        DurableFiles.rename(incomplete, options.dataDir().resolve(COPY));
        DurableFiles.syncDirectory(options.dataDir());
    }

    private static Optional<ClusterIdentity> identityOfCopy(NodeOptions options) {
        try (Storage copy = options.storage().openUnchanged(options.dataDir().resolve(COPY))) {
            return StoredGroup.identity(copy.log());
        }
    }

    private void restoreCopy(AppliedState applied, LogStore log) throws IOException {
        try (Storage copy = options.storage().openUnchanged(directory.resolve(COPY))) {
            copy(copy.log(), applied, copy.log().lastIndex(), log);
        }
        Path obsolete = directory.resolve(PARTIAL_COPY);
        DurableFiles.rename(directory.resolve(COPY), obsolete);
        DurableFiles.syncDirectory(directory);
        Directories.deleteAll(obsolete);
    }

    /** Replaces the content of a log with the entries from after the state up to {@code last}. */
    private static void copy(LogStore from, AppliedState applied, long last, LogStore to) {
        HardState hard =
                new HardState(
                        Math.max(from.hardState().term(), from.term(last)), 0, applied.index());
        to.reset(applied.index(), applied.term(), hard);
        while (to.lastIndex() < last) {
            to.append(hard, from.read(to.lastIndex() + 1, last + 1, COPY_BYTES));
        }
    }

    /**
     * The Raft cluster id is the original one unless the members have changed since the bootstrap.
     */
    private static ClusterIdentity identityByName(NodeOptions options, Storage storage) {
        List<Member> members;
        try (OrderedStore.View view = storage.ordered().view()) {
            members = StoredGroup.members(view);
        }
        for (Member member : members) {
            if (member.name().equals(options.name())) {
                return new ClusterIdentity(ClusterIdentity.clusterId(members), member.id());
            }
        }
        throw new NodeStartException(
                "--force-new-cluster: the member id was lost with the Raft log, and no member in "
                        + options.dataDir()
                        + " is named '"
                        + options.name()
                        + "'. Set --name to one of "
                        + members.stream().map(Member::name).toList());
    }

    private static void setAside(List<Path> files, Path aside) throws IOException {
        DurableFiles.createDirectories(aside);
        for (Path file : files) {
            if (Files.exists(file)) {
                // Not a rename, because the log may be on a disk of its own.
                Files.move(file, aside.resolve(file.getFileName()));
                DurableFiles.syncDirectory(aside);
                DurableFiles.syncDirectory(file.toAbsolutePath().getParent());
            }
        }
        log().warn("force-new-cluster: moved the damaged Raft log to {}", aside);
    }

    /** Makes the log of the reopened storage continue from the state, and logs what is lost. */
    void finish(Storage storage) throws IOException {
        storage.finishOpening();
        LogStore log = storage.log();
        AppliedState applied = storage.ordered().applied();
        if (log.metadata().isEmpty()) {
            log.initialize(identity.encode());
        }
        long committed = Math.max(log.hardState().commit(), mark.map(CommitMark::index).orElse(0L));
        if (isInterrupted(directory)) {
            restoreCopy(applied, log);
        }
        StartDecision.repairLog(log, applied);
        HardState hard = log.hardState();
        long kept = log.lastIndex();
        if (hard.commit() > kept) {
            log.append(new HardState(hard.term(), hard.vote(), kept), List.of());
        }
        log().warn(
                        "force-new-cluster: the Raft log is lost; continuing with the data up to"
                                + " index {}; {}."
                                + " PD moves ids and timestamps ahead, as after a restore",
                        kept,
                        LogRemains.loss(kept, committed));
        CommitMark.delete(directory);
    }

    /** Not a constant, so that the offline tools can call this class without starting Log4j. */
    private static Logger log() {
        return LogManager.getLogger(LostLog.class);
    }
}
