package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;
import static org.pdtoolkit.api.Route.V2;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The administration of one member, and the recovery of a cluster. */
public final class AdminApi {
    public static final Route<Object> SET_LOG_LEVEL = Route.of("POST", V1 + "admin/log");
    public static final Route<Reload> CHECK_RELOAD =
            Route.of("GET", V1 + "admin/reload").returning(Reload.class);
    public static final Route<Reload> RELOAD =
            Route.of("POST", V1 + "admin/reload").returning(Reload.class);
    public static final Route<Failures> FAILURES =
            Route.of("GET", V1 + "admin/failures").returning(Failures.class);
    public static final Route<Object> DELETE_INVALID_RECORD =
            Route.of("DELETE", V1 + "admin/invalid-record");
    public static final Route<Object> THREADS = Route.of("GET", V1 + "debug/threads");

    /** Only pd-server serves this route. */
    public static final Route<Object> GOROUTINES = Route.of("GET", V1 + "debug/pprof/goroutine");

    public static final Route<Options> OPTIONS =
            Route.of("GET", V1 + "debug/options").returning(Options.class);
    public static final Route<Object> OPENAPI = Route.of("GET", V1 + "openapi.json");
    public static final Route<Object> SWAGGER = Route.of("GET", "/swagger/doc.json");
    public static final Route<Marker> MARKER =
            Route.of("GET", V1 + "admin/cluster/markers/{name}").returning(Marker.class);
    public static final Route<Object> SET_MARKER =
            Route.of("POST", V1 + "admin/cluster/markers/{name}");
    public static final Route<Object> DELETE_MARKER =
            Route.of("DELETE", V1 + "admin/cluster/markers/{name}");
    public static final Route<Object> SET_BASE_ID = Route.of("POST", V1 + "admin/base-alloc-id");
    public static final Route<Object> RESET_TS = Route.of("POST", V1 + "admin/reset-ts");
    public static final Route<Object> REMOVE_FAILED_STORES =
            Route.of("POST", V1 + "admin/unsafe/remove-failed-stores").taking(FailedStores.class);
    public static final Route<Object> ABORT_RECOVERY =
            Route.of("POST", V1 + "admin/unsafe/remove-failed-stores/abort");
    public static final Route<List<RecoveryStage>> RECOVERY =
            Route.of("GET", V1 + "admin/unsafe/remove-failed-stores/show")
                    .listing(RecoveryStage.class);
    public static final Route<List<Task>> TASKS =
            Route.of("GET", V2 + "maintenance").listing(Task.class);
    public static final Route<Task> TASK =
            Route.of("GET", V2 + "maintenance/{type}").returning(Task.class);
    public static final Route<Object> START_TASK = Route.of("PUT", V2 + "maintenance/{type}/{id}");
    public static final Route<Object> END_TASK = Route.of("DELETE", V2 + "maintenance/{type}/{id}");

    private AdminApi() {}

    /**
     * The result of a successful reload.
     *
     * @param applied the options that changed, and {@code certificates} if a TLS file did
     * @param needsRestart the options that differ from their values in the running process
     */
    public record Reload(List<String> applied, List<String> needsRestart, List<String> warnings) {}

    /** The failures of one member. Only the leader reads the stored records. */
    public record Failures(
            List<InternalFailure> internalErrors,
            List<InvalidRecord> invalidRecords,
            @Added LogState log) {}

    /** The unexpected exceptions of one thread or task. */
    public record InternalFailure(String source, long count, Instant lastTime, String lastError) {}

    /** A stored record that the leader cannot read. */
    public record InvalidRecord(
            String path, String reason, boolean blocksScheduling, boolean deletable) {}

    /** For how long a write to the log has been blocked, and what the log has dropped. */
    public record LogState(
            long blockedMs,
            long droppedLines,
            long droppedAuditRecords,
            @Nullable Instant lastDropTime) {}

    /** The stores that unsafe recovery removes, and its time limits in seconds. */
    public record FailedStores(
            @Omitted @Unsigned List<Long> stores,
            @Named("auto-detect") @Omitted boolean autoDetect,
            @Omitted double timeout,
            @Named("plan-execution-timeout") @Omitted double planExecutionTimeout) {}

    /** Whether a restore is in progress. */
    public record Marker(boolean marked) {}

    /**
     * A stage of unsafe recovery.
     *
     * @param actions by store
     */
    public record RecoveryStage(
            String info,
            @Omitted String time,
            @Omitted Map<String, List<String>> actions,
            @Omitted List<String> details) {}

    /** A maintenance task, which keeps others from starting. */
    public record Task(String type, String id, long startTimestamp, String description) {}

    /** The options of a member that pdctl interprets. The server lists all, as strings. */
    public record Options(
            @Named("leader-priority-check-interval") String leaderPriorityCheckInterval) {}
}
