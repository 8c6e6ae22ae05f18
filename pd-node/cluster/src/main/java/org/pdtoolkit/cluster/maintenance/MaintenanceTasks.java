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
import org.pdtoolkit.wire.JsonTree;

/**
 * The one maintenance task that runs on the cluster, whatever its type.
 *
 * <p>Thread: any; never blocks. Futures fail with failures of placement.
 */
public final class MaintenanceTasks {
    private static final String PATH = "maintenance/task";
    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * Work that a tool does.
     *
     * @param startSeconds unix time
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
        return kv.read(Op.Range.of(kv.key(PATH)))
                .thenApply(found -> Optional.ofNullable(found.first()));
    }

    /** Starts a task, unless there is one: then it is returned, and goes on. */
    public CompletableFuture<Optional<Task>> start(String type, String id, String description) {
        Bytes key = kv.key(PATH);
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

    /** Ends the task of that type and id; returns the one that was found, which may be another. */
    public CompletableFuture<Optional<Task>> end(String type, String id) {
        return stored().thenCompose(
                        found -> {
                            Optional<Task> task = found.map(Task::decoded);
                            return task.filter(t -> t.type().equals(type) && t.id().equals(id))
                                    .map(t -> delete(found.get()).thenApply(done -> task))
                                    .orElseGet(() -> CompletableFuture.completedFuture(task));
                        });
    }

    /** Nothing if another member or caller was quicker. */
    private CompletableFuture<?> delete(KeyValue stored) {
        return kv.write(
                Op.Txn.when(
                        List.of(Compare.modRevision(stored.key(), stored.modRevision())),
                        List.of(Op.Delete.of(stored.key()))));
    }
}
