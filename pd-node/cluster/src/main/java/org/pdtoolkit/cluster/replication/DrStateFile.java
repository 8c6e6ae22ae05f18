package org.pdtoolkit.cluster.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Copies the dr-auto-sync status to the file {@code DR_STATE} on every member. An administrator
 * reads the file to recover the cluster from one datacentre when PD is down.
 *
 * <p>Not thread-safe; calls must not overlap.
 */
public final class DrStateFile {
    private static final Logger LOG = LogManager.getLogger(DrStateFile.class);

    private final PdKv kv;
    private final Path file;
    private final Executor writer;

    /** The content last written to the file, or null if unknown. */
    private volatile Bytes written;

    /** Whether the last write failed. Only the first failure in a row is a warning. */
    private volatile boolean failing;

    /**
     * @param dataDir this member's data directory
     * @param writer the executor for the file writes, which may block briefly
     */
    public DrStateFile(PdKv kv, Path dataDir, Executor writer) {
        this.kv = kv;
        this.writer = writer;
        this.file = dataDir.resolve("DR_STATE");
    }

    /** Writes the file if the status has changed. Called every few seconds. */
    public void tick() {
        var unused =
                local(KeyPath.CONFIG)
                        .thenCombineAsync(local(KeyPath.DR_STATE), this::follow, writer)
                        .exceptionally(failure -> {
                            LOG.debug("failed to update {}: {}", file, failure.toString());
                            return null;
                        });
    }

    /**
     * Reads a key from this member's local copy of the KV store. The value may be stale, which is
     * acceptable here.
     */
    private CompletableFuture<OpResult.Range> local(String path) {
        return kv.read(Op.Range.of(kv.key(path)).asSerializable());
    }

    private Void follow(OpResult.Range config, OpResult.Range status) {
        Map<String, Bytes> records = new HashMap<>();
        KeyValue settings = config.first();
        if (settings != null) {
            records.put(KeyPath.CONFIG, settings.value());
        }
        KeyValue now = status.first();
        if (now != null
                && !now.value().equals(written)
                && ReplicationSettings.of(Records.of(records)).drAutoSync()) {
            write(now.value());
        }
        return null;
    }

    private void write(Bytes status) {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(fresh, status.toArray());
            Files.move(
                    fresh,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            written = status;
            failing = false;
        } catch (IOException e) {
            LOG.log(
                    failing ? Level.DEBUG : Level.WARN,
                    "failed to write {}: {}",
                    file,
                    e.toString());
            failing = true;
        }
    }
}
