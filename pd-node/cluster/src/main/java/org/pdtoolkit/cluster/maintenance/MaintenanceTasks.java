package org.pdtoolkit.cluster.maintenance;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.LenientJson;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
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
        /** Returns the JSON, which is the same for pd-node and pd-server. */
        public Bytes encoded() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("type", type);
            json.put("id", id);
            json.put("start_timestamp", startSeconds);
            json.put("description", description);
            return JsonTree.encode(json);
        }

        /**
         * Returns the task that a record names, or empty if there is no such record. The record
         * holds the JSON, or pd-server's lock {@code TYPE/ID}. A move by release 0.9.0 or earlier
         * has left either form in the other program's record.
         *
         * @param records returns the value at a path, or null
         */
        public static Optional<Task> read(String path, Function<String, Bytes> records) {
            return Optional.ofNullable(records.apply(path))
                    .map(value -> decoded(value).orElseGet(() -> ofLock(value.toUtf8(), records)));
        }

        private static Task ofLock(String lock, Function<String, Bytes> records) {
            String[] parts = lock.split("/", 2);
            Task bare = new Task(parts[0], parts.length > 1 ? parts[1] : "", 0, "");
            return Optional.ofNullable(records.apply(KeyPath.MAINTENANCE_TASKS + bare.type))
                    .flatMap(Task::decoded)
                    .filter(task -> task.type.equals(bare.type) && task.id.equals(bare.id))
                    .orElse(bare);
        }

        private static Optional<Task> decoded(Bytes value) {
            if (LenientJson.parse(value).value() instanceof Map<?, ?> json
                    && json.get("type") instanceof String type
                    && json.get("id") instanceof String id) {
                long start = json.get("start_timestamp") instanceof Long seconds ? seconds : 0;
                String description = json.get("description") instanceof String text ? text : "";
                return Optional.of(new Task(type, id, start, description));
            }
            return Optional.empty();
        }
    }

    private final PdKv kv;
    private final LongSupplier unixMillis;

    public MaintenanceTasks(PdKv kv, LongSupplier unixMillis) {
        this.kv = kv;
        this.unixMillis = unixMillis;
    }

    public CompletableFuture<Optional<Task>> running() {
        return stored().thenApply(MaintenanceTasks::task);
    }

    /** Reads the records of all tasks, by path. */
    private CompletableFuture<Map<String, KeyValue>> stored() {
        Bytes prefix = kv.key(KeyPath.MAINTENANCE_TASKS);
        return kv.read(Op.Range.of(KeyRange.prefix(prefix)))
                .thenApply(found -> {
                    Map<String, KeyValue> records = new HashMap<>();
                    for (KeyValue record : found.pairs()) {
                        String type = record.key().toUtf8().substring(prefix.size());
                        records.put(KeyPath.MAINTENANCE_TASKS + type, record);
                    }
                    return records;
                });
    }

    private static Optional<Task> task(Map<String, KeyValue> records) {
        return Task.read(
                KeyPath.MAINTENANCE_TASK,
                path -> records.containsKey(path) ? records.get(path).value() : null);
    }

    /** Starts a task and returns empty. If a task is already running, returns that task instead. */
    public CompletableFuture<Optional<Task>> start(String type, String id, String description) {
        Bytes key = kv.key(KeyPath.MAINTENANCE_TASK);
        Task task = new Task(type, id, unixMillis.getAsLong() / MILLIS_PER_SECOND, description);
        return kv.write(
                        Op.Txn.when(
                                List.of(Compare.absent(key)),
                                List.of(Op.Put.of(key, task.encoded()))))
                .thenCompose(result ->
                        result.succeeded()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : running());
    }

    /**
     * Ends the running maintenance task if it has the given type and id. Returns the task that was
     * running, even if it did not match.
     */
    public CompletableFuture<Optional<Task>> end(String type, String id) {
        return stored().thenCompose(found -> {
            Optional<Task> task = task(found);
            return task.filter(t -> t.type().equals(type) && t.id().equals(id))
                    .map(t -> delete(found).thenApply(done -> task))
                    .orElseGet(() -> CompletableFuture.completedFuture(task));
        });
    }

    /** Deletes the task, unless the record has changed since it was read. */
    private CompletableFuture<?> delete(Map<String, KeyValue> records) {
        KeyValue stored = records.get(KeyPath.MAINTENANCE_TASK);
        return kv.write(
                Op.Txn.when(
                        List.of(Compare.modRevision(stored.key(), stored.modRevision())),
                        records.values().stream()
                                .<Op>map(record -> Op.Delete.of(record.key()))
                                .toList()));
    }
}
