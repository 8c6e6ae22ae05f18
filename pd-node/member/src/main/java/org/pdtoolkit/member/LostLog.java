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
import org.pdtoolkit.member.disk.LogScan;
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
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Prepares force-new-cluster on a directory whose state is intact, but whose log is missing,
 * damaged or too short.
 *
 * <p>The first write is the {@code lost-data} marker, which only force-new-cluster deletes. After
 * an interruption, the member therefore cannot serve without moving ids and timestamps ahead.
 */
final class LostLog {
    private static final Logger LOG = LogManager.getLogger(LostLog.class);

    private final Path directory;
    private final ClusterIdentity identity;
    private final Optional<CommitMark> mark;

    private LostLog(Path directory, ClusterIdentity identity, Optional<CommitMark> mark) {
        this.directory = directory;
        this.identity = identity;
        this.mark = mark;
    }

    /**
     * Writes the marker, and moves a damaged log aside. The caller must then reopen the storage.
     */
    static LostLog begin(NodeOptions options, Storage storage, Instant now) throws IOException {
        Path directory = options.dataDir();
        Optional<CommitMark> mark = CommitMark.read(directory);
        Optional<ClusterIdentity> logged = Optional.empty();
        boolean damaged = false;
        try {
            logged = StoredGroup.identity(storage.log());
            LogScan.after(storage.log(), 0).forEach(entry -> {});
        } catch (StorageException.Corrupt e) {
            if (storage.filesOfLog().isEmpty() || storage.ordered().applied().index() == 0) {
                throw e;
            }
            damaged = true;
        }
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
            setAside(storage.filesOfLog(), directory.resolve(RepairState.setAsideName(now)));
        }
        return new LostLog(directory, identity, mark);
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
        LOG.warn("force-new-cluster: moved the damaged Raft log to {}", aside);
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
        StartDecision.repairLog(log, applied);
        HardState hard = log.hardState();
        long kept = log.lastIndex();
        if (hard.commit() > kept) {
            log.append(new HardState(hard.term(), hard.vote(), kept), List.of());
        }
        LOG.warn(
                "force-new-cluster: the Raft log is lost; continuing with the data up to"
                        + " index {}. {}."
                        + " PD moves ids and timestamps ahead, as after a restore",
                kept,
                committed > kept
                        ? "At least "
                                + (committed - kept)
                                + " later entries were committed, and their writes are lost"
                        : "Any later writes are lost, but this directory records none");
        CommitMark.delete(directory);
    }
}
