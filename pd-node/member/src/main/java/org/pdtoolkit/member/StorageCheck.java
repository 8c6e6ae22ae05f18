package org.pdtoolkit.member;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The verdict on a data directory, for a start and for every offline command (ADR 0031). Reads the
 * log, the state and the snapshot, checks that they belong together, and writes nothing. What a
 * crash can leave is a note, and everything else is a problem.
 */
public final class StorageCheck {
    private static final int PROBLEMS_MAX = 20;
    private static final int ENTRIES_MAX = 1 << 10;
    private static final int READ_BYTES = 1 << 20;

    /** A message names this many of the newest files of the log or the state. */
    private static final int FILES_MAX = 2;

    private final Path directory;
    private final Storage storage;
    private final AppliedState applied;
    private final List<String> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** The number of problems that the loss of the log, or of its end, explains. */
    private int logLosses;

    private KvMachine machine;

    /** Null unless the state is intact, and only log entries are lost. */
    private LogRemains remains;

    private StorageCheck(Path directory, Storage storage) {
        this.directory = directory;
        this.storage = storage;
        this.applied = storage.ordered().applied();
    }

    /**
     * Checks a storage that {@code StorageProvider.openUnchanged} has opened. The heap must hold
     * the key index.
     */
    public static StorageCheck of(Path directory, Storage storage) {
        return of(directory, storage, () -> new KvMachine(storage.ordered()));
    }

    /**
     * Like {@link #of(Path, Storage)}, for a caller that then uses the {@link #machine}.
     *
     * @param loader loads the key-value store, which reads and decodes all of its records
     */
    static StorageCheck of(Path directory, Storage storage, Supplier<KvMachine> loader) {
        StorageCheck check = new StorageCheck(directory, storage);
        Optional<SnapshotStore.SnapshotId> snapshot = check.readSnapshot();
        try {
            check.checkLog(storage.log(), snapshot);
        } catch (StorageException.Corrupt e) {
            check.logLoss(RepairState.withoutAdvice(e));
        }
        if (LostLog.isInterrupted(directory)) {
            check.logLoss(directory + ": a start with --force-new-cluster was interrupted");
        }
        try {
            check.checkState(loader);
        } catch (StorageException.Corrupt | IllegalArgumentException e) {
            String cause = RepairState.withoutAdvice(e);
            check.problem(
                    cause.startsWith(directory.toString()) ? cause : check.state() + ": " + cause);
        }
        if (check.logLosses > 0 && check.logLosses == check.problems.size()) {
            check.remains = LogRemains.of(storage);
        }
        return check;
    }

    /**
     * Returns the backend that wrote the directory, or empty if it holds no member's data.
     * Recognizes the two built-in backends by their files if {@code FORMAT} is missing.
     */
    public static Optional<String> backendOf(Path directory) throws IOException {
        Optional<StorageFormat> format = StorageFormat.of(directory);
        if (format.isPresent()) {
            return format.map(StorageFormat::backend);
        }
        if (Files.exists(directory.resolve("log.h2"))
                || Files.exists(directory.resolve("state.h2"))) {
            return Optional.of("h2");
        }
        boolean file =
                Files.isDirectory(directory.resolve("state"))
                        && (Files.isDirectory(directory.resolve("log"))
                                || Files.isDirectory(directory.resolve("snap")));
        return file ? Optional.of("file") : Optional.empty();
    }

    /** Returns the damage, limited to the first 20 problems. Each names its files. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns the leftovers of a crash, which the next start removes. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /**
     * Returns whether force-new-cluster can continue this cluster. PD's first write is its cluster
     * id, so data without any key would become another cluster.
     */
    boolean isSalvageable() {
        return remains != null
                && (machine.revision() > 1
                        || remains.writesKeys()
                        || LostLog.isInterrupted(directory));
    }

    private String salvageAdvice() {
        if (remains == null) {
            return "";
        }
        if (LostLog.isInterrupted(directory)) {
            return ". To finish the salvage, start again with --force-new-cluster";
        }
        if (!isSalvageable()) {
            return ". Nothing can be salvaged: the data up to index "
                    + remains.lastIndex()
                    + " has no key, not even the cluster id";
        }
        long committed =
                Math.max(
                        remains.log().map(log -> log.hardState().commit()).orElse(0L),
                        CommitMark.read(directory).map(CommitMark::index).orElse(0L));
        return ". Without a quorum and a backup, start once with --force-new-cluster: it keeps the"
                + " data up to index "
                + remains.lastIndex()
                + "; "
                + LogRemains.loss(remains.lastIndex(), committed);
    }

    /** Returns the loaded key-value store. Call only if there is no problem. */
    KvMachine machine() {
        return machine;
    }

    /**
     * Accepts or refuses the directory.
     *
     * @throws StorageException.Corrupt with the problems and the next step
     */
    public void requireIntact() {
        if (!problems.isEmpty()) {
            throw new StorageException.Corrupt(
                    directory
                            + ": damaged:\n  "
                            + String.join("\n  ", problems)
                            + "\n"
                            + RepairState.ADVICE
                            + salvageAdvice());
        }
    }

    private void problem(String text) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text);
        }
    }

    private void logLoss(String text) {
        logLosses++;
        problem(text);
    }

    private String log() {
        return names(storage.filesOfLog());
    }

    private String state() {
        return names(storage.filesOfState());
    }

    private String names(List<Path> files) {
        return files.isEmpty()
                ? directory.toString()
                : files.stream()
                        .skip(Math.max(0, files.size() - FILES_MAX))
                        .map(Path::toString)
                        .collect(Collectors.joining(", "));
    }

    private Optional<SnapshotStore.SnapshotId> readSnapshot() {
        try {
            Optional<SnapshotStore.SnapshotId> latest = storage.snapshots().latest();
            if (latest.isPresent()) {
                try (InputStream content = storage.snapshots().read(latest.get())) {
                    content.transferTo(OutputStream.nullOutputStream());
                }
                if (latest.get().index() > applied.index()) {
                    notes.add(
                            "the snapshot at index "
                                    + latest.get().index()
                                    + " was received but not installed; the leader will"
                                    + " send another");
                }
            }
            return latest;
        } catch (StorageException.Corrupt e) {
            problem(RepairState.withoutAdvice(e));
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkLog(LogStore log, Optional<SnapshotStore.SnapshotId> snapshot) {
        Optional<ClusterIdentity> identity;
        try {
            identity = StoredGroup.identity(log);
        } catch (IllegalArgumentException e) {
            problem(log() + ": " + e.getMessage());
            return;
        }
        Optional<CommitMark> mark = CommitMark.read(directory);
        if (identity.isEmpty()) {
            long reached = Math.max(applied.index(), mark.map(CommitMark::index).orElse(0L));
            if (reached > 0) {
                logLoss(
                        log()
                                + ": the Raft log is missing or empty, but it had reached index "
                                + reached);
            }
            return;
        }
        checkEntries(log);
        checkRelations(
                log,
                snapshot,
                mark.filter(own -> own.identity().equals(identity.get()))
                        .map(CommitMark::index)
                        .orElse(0L));
    }

    private void checkEntries(LogStore log) {
        HardState hard = log.hardState();
        long end = log.lastIndex() + 1;
        long next = log.firstIndex();
        long term = log.term(next - 1);
        while (next < end) {
            for (LogRecord entry : log.read(next, Math.min(end, next + ENTRIES_MAX), READ_BYTES)) {
                long expected = next++;
                faultOf(entry, expected, term, hard)
                        .ifPresent(
                                fault -> problem(log() + ": log entry " + entry.index() + fault));
                term = entry.term();
            }
        }
    }

    private static Optional<String> faultOf(
            LogRecord entry, long index, long previousTerm, HardState hard) {
        if (entry.index() != index) {
            return Optional.of(" follows entry " + (index - 1));
        }
        if (Long.compareUnsigned(entry.term(), previousTerm) < 0) {
            return Optional.of(
                    " has term "
                            + entry.term()
                            + ", but the previous entry has term "
                            + previousTerm);
        }
        if (Long.compareUnsigned(entry.term(), hard.term()) > 0) {
            return Optional.of(
                    " has term " + entry.term() + ", but the hard state has term " + hard.term());
        }
        try {
            StoredGroup.requireReadable(entry);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(": " + e.getMessage());
        }
    }

    private void checkRelations(
            LogStore log, Optional<SnapshotStore.SnapshotId> snapshot, long marked) {
        long base = log.firstIndex() - 1;
        long last = log.lastIndex();
        String outdated = ": some files in the data directory are missing or outdated";
        if (applied.index() < base) {
            problem(
                    state()
                            + ": the key-value store has applied entries only up to index "
                            + applied.index()
                            + ", but the log starts after index "
                            + base
                            + outdated);
            return;
        }
        boolean ahead = applied.index() > last;
        if (ahead || log.term(applied.index()) != applied.term()) {
            String what =
                    ahead
                            ? "the state is at index "
                                    + applied.index()
                                    + ", but the log ends at "
                                    + last
                            : "the state at index "
                                    + applied.index()
                                    + " has a different term than the log entry";
            if (snapshot.filter(this::explainsState).isEmpty()) {
                logLoss(log() + ": " + what + outdated);
                return;
            }
            notes.add(
                    what
                            + ": the node crashed between installing the snapshot and"
                            + " truncating the log; the next start truncates the log");
        }
        long committed = Math.max(log.hardState().commit(), marked);
        if (committed > last) {
            logLoss(
                    log()
                            + ": index "
                            + committed
                            + " is committed, but the log ends at "
                            + last
                            + outdated);
        }
    }

    /** A snapshot that arrives during an install replaces the installed one on the disk. */
    private boolean explainsState(SnapshotStore.SnapshotId snapshot) {
        return snapshot.index() > applied.index()
                || (snapshot.index() == applied.index() && snapshot.term() == applied.term());
    }

    private void checkState(Supplier<KvMachine> loader) {
        try {
            ConfStateCodec.decode(applied.confState());
        } catch (IllegalArgumentException e) {
            problem(state() + ": invalid applied membership configuration: " + e.getMessage());
        }
        try (OrderedStore.View view = storage.ordered().view()) {
            for (Space space : Space.values()) {
                if (space != Space.HISTORY) {
                    view.scan(space, null, null).forEachRemaining(pair -> {});
                }
            }
            StoredGroup.members(view);
        }
        machine = loader.get();
        if (machine.compactRevision() > machine.revision()) {
            problem(
                    state()
                            + ": the key-value store is compacted at revision "
                            + machine.compactRevision()
                            + ", but the newest revision is "
                            + machine.revision());
        }
    }
}
