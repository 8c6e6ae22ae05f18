package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.loop.Worker;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Takes a running member out of the cluster when its storage is damaged or its files are lost (ADR
 * 0031), and keeps its {@link CommitMark} current. The process stays, because its memory may hold
 * the only copy of the data. It exits if the files were only moved, and are back.
 *
 * <p>All file access is on the "storage-guard" thread, so a slow disk delays nothing else. The
 * other methods are thread-safe.
 */
final class StorageGuard implements Worker {
    private static final Logger LOG = LogManager.getLogger(StorageGuard.class);
    private static final int CAUSES_MAX = 16;
    private static final int RECHECK_MILLIS = 1_000;

    /** Files must be back for this many checks in a row, because a script may still move them. */
    private static final int RECHECKS = 2;

    private final Path directory;
    private final Storage storage;
    private final ClusterIdentity identity;
    private final GroupState state;
    private final Consumer<Throwable> exit;
    private final ArrayBlockingQueue<Boolean> wake = new ArrayBlockingQueue<>(1);
    private final AtomicBoolean checkDue = new AtomicBoolean();

    private DirectoryKeeper keeper;
    private LongSupplier lastLogged;
    private Runnable leaveCluster;
    private volatile boolean started;
    private volatile boolean running = true;
    private volatile long marked;
    private boolean left;

    /** Whether a read has found wrong bytes, which no check of the files' places can undo. */
    private volatile boolean corrupt;

    private int passedChecks;

    /**
     * @param exit handles the fatal errors that are not damage
     */
    StorageGuard(
            Path directory,
            Storage storage,
            ClusterIdentity identity,
            GroupState state,
            Consumer<Throwable> exit) {
        this.directory = directory;
        this.storage = storage;
        this.identity = identity;
        this.state = state;
        this.exit = exit;
    }

    /**
     * Call once, before the member's threads start.
     *
     * @param lastIndex returns the index of the last durable log entry
     * @param leave stops Raft and closes the peer port; may block
     */
    void start(LongSupplier lastIndex, Runnable leave) {
        lastLogged = lastIndex;
        leaveCluster = leave;
        marked =
                CommitMark.read(directory)
                        .filter(mark -> mark.identity().equals(identity))
                        .map(CommitMark::index)
                        .orElse(0L);
        keeper = new DirectoryKeeper(directory, !storage.filesOfLog().isEmpty());
        started = true;
    }

    /** Schedules a check of the files. */
    void checkFiles() {
        checkDue.set(true);
        wake.offer(true);
    }

    /** Schedules an update of the mark, if entries were committed. */
    void updateMark() {
        if (committed() > marked) {
            wake.offer(true);
        }
    }

    /** Reads the commit index first: the log may lose its uncommitted end between the two reads. */
    private long committed() {
        long committed = Math.max(state.committedIndex(), state.appliedIndex());
        return Math.min(committed, lastLogged.getAsLong());
    }

    /** Ends this member's leadership and its writes at once. */
    void onDamage(StorageException.Corrupt damage) {
        if (!Fuse.isLoss(damage)) {
            corrupt = true;
        }
        String cause = RepairState.withoutAdvice(damage);
        if (started && state.storageDamage(cause)) {
            LOG.error(
                    "the storage is damaged, so this member has left the cluster and"
                            + " accepts no writes: {}. {}",
                    cause,
                    Consensus.STORAGE_DAMAGE_ADVICE);
            wake.offer(true);
        }
    }

    /** Handles an error that has ended a thread. The process exits, unless damage is the cause. */
    void onFatal(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; started && cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof StorageException.Corrupt damage) {
                onDamage(damage);
            } else if (cause instanceof StorageException) {
                verifyFiles(); // A write fails if its directory was deleted.
            }
            cause = cause.getCause();
        }
        if (state.storageDamage().isPresent() && failure instanceof RuntimeException) {
            LOG.warn("a thread of the damaged member has failed: {}", failure.toString());
        } else {
            exit.accept(failure);
        }
    }

    /** Returns whether all files were found in place. */
    private boolean verifyFiles() {
        try {
            storage.verifyFilesInPlace();
            keeper.check();
            return true;
        } catch (StorageException.Corrupt e) {
            onDamage(e);
        } catch (IOException e) {
            LOG.debug("cannot check {}: {}", directory, e.toString());
        } catch (StorageException.Failed e) {
            if (state.storageDamage().isEmpty()) {
                throw e;
            }
        }
        return false;
    }

    private void writeMark() {
        long index = Math.max(marked, committed());
        marked = index;
        try {
            new CommitMark(identity, index).write(directory);
        } catch (IOException e) {
            LOG.debug("cannot write {}: {}", CommitMark.NAME, e.toString());
        }
    }

    private void step() {
        if (left) {
            restoreMark();
            recheck();
            return;
        }
        if (checkDue.getAndSet(false)) {
            verifyFiles();
        }
        if (state.storageDamage().isPresent()) {
            left = true;
            leaveCluster.run();
            // In an emptied directory, the mark keeps a restart from bootstrapping a new cluster.
            writeMark();
        } else if (committed() > marked) {
            writeMark();
        }
    }

    /** A deletion of all files may reach the mark only after this member has left. */
    private void restoreMark() {
        try {
            if (!corrupt
                    && Files.notExists(directory.resolve(CommitMark.NAME))
                    && storage.filesOfLog().stream().allMatch(Files::notExists)) {
                writeMark();
            }
        } catch (StorageException e) {
            LOG.debug("cannot list the log in {}: {}", directory, e.toString());
        }
    }

    private void recheck() {
        if (!running || passedChecks == RECHECKS) {
            return;
        }
        passedChecks = verifyFiles() && !corrupt ? passedChecks + 1 : 0;
        if (passedChecks == RECHECKS) {
            exit.accept(new FilesReturnedException(directory));
        }
    }

    /** Releases a lock that was taken again. Call after the storage is closed. */
    void unlock() {
        try {
            if (keeper != null) {
                keeper.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot unlock {}: {}", directory, e.toString());
        }
    }

    /** Ends the thread after a last step. Call after the consensus thread has stopped. */
    void stop() {
        running = false;
        wake.offer(true);
    }

    @Override
    public void run() {
        try {
            while (running) {
                // The timer has stopped once the member has left.
                wake.poll(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
                step();
            }
            step();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            exit.accept(e);
        }
    }

    @Override
    public boolean hasWork() {
        return !wake.isEmpty();
    }

    @Override
    public void runOnce() {
        if (wake.poll() != null) {
            step();
        }
    }
}
