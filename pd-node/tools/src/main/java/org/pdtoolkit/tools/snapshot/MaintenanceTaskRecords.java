package org.pdtoolkit.tools.snapshot;

import java.util.Optional;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks.Task;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Translates the running maintenance task. pd-node stores it as one record. pd-server stores a lock
 * with the text {@code TYPE/ID}, and the JSON under the name of the type.
 */
record MaintenanceTaskRecords(PdRecords records, KeyPath keys) {

    void fromPdServer() {
        take(KeyPath.PD_SERVER_MAINTENANCE_TASK)
                .ifPresent(task -> put(KeyPath.MAINTENANCE_TASK, task.encoded()));
    }

    void toPdServer(Consumer<String> warnings) {
        Task task = take(KeyPath.MAINTENANCE_TASK).orElse(null);
        if (task == null) {
            return;
        }
        String lock = task.type() + "/" + task.id();
        String path = KeyPath.MAINTENANCE_TASKS + task.type();
        // pd-server could never end such a task: its route or its key does not exist there.
        if (!lock.matches("(?!\\.\\.?/)[^/]+/[^/]+")
                || path.equals(KeyPath.PD_SERVER_MAINTENANCE_TASK)) {
            warnings.accept(
                    "the maintenance task "
                            + lock
                            + " is dropped, because pd-server cannot use its type or id. Begin it"
                            + " again under another name once pd-server runs");
            return;
        }
        put(KeyPath.PD_SERVER_MAINTENANCE_TASK, Bytes.utf8(lock));
        put(path, task.encoded());
    }

    /** Returns the task that a record names, and deletes the records of all tasks. */
    private Optional<Task> take(String path) {
        records.deleteUnder(keys.of(KeyPath.MAINTENANCE_TASKS));
        return Task.read(path, other -> records.value(keys.of(other)));
    }

    private void put(String path, Bytes value) {
        records.put(keys.of(path), value, 0);
    }
}
