package org.pdtoolkit.cluster.maintenance;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.JsonTree;

/**
 * Registers maintenance tasks of external tools. At most one task, of any type, runs at a time.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@code PlacementException}.
 */
public final class MaintenanceTasks {
    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * A registered maintenance task.
     *
     * @param startSeconds the Unix time at which the task started
     */
    public record Task(String type, String id, long startSeconds, String description) {
        private Bytes encoded() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("type", type);
            json.put("id", id);
            json.put("start_timestamp", startSeconds);
            json.put("description", description);
            return JsonTree.encode(json);
        }

        private static Task decoded(KeyValue stored) {
            Map<?, ?> json = (Map<?, ?>) JsonTree.parse(stored.value());
            return new Task(
                    (String) json.get("type"),
                    (String) json.get("id"),
                    (Long) json.get("start_timestamp"),
                    (String) json.get("description"));
        }
    }

    private final PdKv kv;
    private final LongSupplier unixMillis;

    public MaintenanceTasks(PdKv kv, LongSupplier unixMillis) {
        this.kv = kv;
        this.unixMillis = unixMillis;
    }

    public CompletableFuture<Optional<Task>> running() {
        return stored().thenApply(found -> found.map(Task::decoded));
    }

    private CompletableFuture<Optional<KeyValue>> stored() {
        return kv.read(Op.Range.of(kv.key(KeyPath.MAINTENANCE_TASK)))
                .thenApply(found -> Optional.ofNullable(found.first()));
    }

    /** Starts a task and returns empty. If a task is already running, returns that task instead. */
    public CompletableFuture<Optional<Task>> start(String type, String id, String description) {
        Bytes key = kv.key(KeyPath.MAINTENANCE_TASK);
        Task task = new Task(type, id, unixMillis.getAsLong() / MILLIS_PER_SECOND, description);
        return kv.write(
                        Op.Txn.when(
                                List.of(Compare.absent(key)),
                                List.of(Op.Put.of(key, task.encoded()))))
                .thenCompose(
                        result ->
                                result.succeeded()
                                        ? CompletableFuture.completedFuture(Optional.empty())
                                        : running());
    }

    /**
     * Ends the running maintenance task if it has the given type and id. Returns the task that was
     * running, even if it did not match.
     */
    public CompletableFuture<Optional<Task>> end(String type, String id) {
        return stored().thenCompose(
                        found -> {
                            Optional<Task> task = found.map(Task::decoded);
                            return task.filter(t -> t.type().equals(type) && t.id().equals(id))
                                    .map(t -> delete(found.get()).thenApply(done -> task))
                                    .orElseGet(() -> CompletableFuture.completedFuture(task));
                        });
    }

    /** Deletes the task, unless the record has changed since it was read. */
    private CompletableFuture<?> delete(KeyValue stored) {
        return kv.write(
                Op.Txn.when(
                        List.of(Compare.modRevision(stored.key(), stored.modRevision())),
                        List.of(Op.Delete.of(stored.key()))));
    }
}
