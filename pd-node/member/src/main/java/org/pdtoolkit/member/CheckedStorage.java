package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.LostDataGuard;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The storage of a member that may start. Nothing is written before the {@link StorageCheck} and
 * the stop markers have accepted the directory.
 *
 * @param machine the key-value store that the check has loaded
 */
record CheckedStorage(
        Storage storage, ObservedStore ordered, KvMachine machine, StartDecision decision) {
    /** Opens the directory, or throws with the cause and the next step. */
    static CheckedStorage open(
            NodeOptions options, ColdStart coldStart, Environment environment, Timings timings) {
        // Check before opening, which would lock a directory that is partly moved.
        RepairState.requireStartable(options.dataDir());
        KvLimits limits =
                KvLimits.DEFAULT.withResponseBytesMax(options.runtime().store().answerBytes());
        Storage storage = null;
        try {
            requireBackend(options);
            storage = environment.openStorage(options);
            ObservedStore ordered = new ObservedStore(storage.ordered(), environment, timings);
            StorageCheck check = check(options.dataDir(), storage, ordered, limits);
            if (check.isSalvageable() && ForcedCluster.isDue(options)) {
                LostLog lost =
                        LostLog.begin(
                                options, storage, Instant.ofEpochMilli(environment.wallMillis()));
                storage.close();
                check = null; // The heap may not hold the state twice.
                ordered = null;
                storage = null;
                storage = environment.openStorage(options);
                lost.finish(storage);
                ordered = new ObservedStore(storage.ordered(), environment, timings);
                check = check(options.dataDir(), storage, ordered, limits);
            }
            requireIntact(check, options);
            return new CheckedStorage(
                    storage, ordered, check.machine(), decide(options, storage, coldStart));
        } catch (IOException e) {
            close(storage);
            throw new NodeStartException(
                    "cannot use the data directory " + options.dataDir() + ": " + e, e);
        } catch (RuntimeException e) {
            close(storage);
            throw RepairState.withAdvice(e);
        }
    }

    private static void close(Storage storage) {
        if (storage != null) {
            storage.close();
        }
    }

    private static StorageCheck check(
            Path directory, Storage storage, ObservedStore ordered, KvLimits limits) {
        return StorageCheck.of(directory, storage, () -> new KvMachine(ordered, limits));
    }

    private static void requireIntact(StorageCheck check, NodeOptions options) {
        try {
            check.requireIntact();
        } catch (StorageException.Corrupt e) {
            throw new StorageException.Corrupt(e.getMessage() + ForcedCluster.whyIgnored(options));
        }
    }

    /** Without {@code FORMAT}, a backend would take the directory of another for an empty one. */
    private static void requireBackend(NodeOptions options) throws IOException {
        Path directory = options.dataDir();
        if (!Files.isDirectory(directory) || StorageFormat.of(directory).isPresent()) {
            return;
        }
        Optional<String> found = StorageCheck.backendOf(directory);
        if (found.isPresent() && !found.get().equals(options.storage().backend())) {
            throw new StorageException.Incompatible(
                    directory.resolve("FORMAT")
                            + " is missing, and the other files are those of storage \""
                            + found.get()
                            + "\". Start with --storage "
                            + found.get());
        }
    }

    private static StartDecision decide(NodeOptions options, Storage storage, ColdStart coldStart) {
        if (storage.log().metadata().isEmpty()) {
            // A new member must be able to write before it changes the cluster by joining.
            storage.finishOpening();
        }
        StartDecision decision = StartDecision.of(options, storage, coldStart);
        RemovalShutdown.requireNotRemoved(options, decision.identity().memberId());
        LostDataGuard.requireAbsent(options, decision.identity().memberId());
        storage.finishOpening();
        return decision;
    }
}
