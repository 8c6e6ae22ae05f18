package org.pdtoolkit.ctl.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;

/**
 * Finds out whether a command has changed anything. PD's response to a write does not say, so the
 * watch reads what the write is about before and after it. A write counts as having changed nothing
 * only if that is proven.
 *
 * <p>A watch belongs to the thread that runs the command.
 */
public final class WriteWatch implements AutoCloseable {
    private static final ThreadLocal<WriteWatch> OF_THREAD = new ThreadLocal<>();
    private static final String WHAT = "check for a change";

    private final WriteWatch outer = OF_THREAD.get();
    private boolean sawChange;
    private boolean sawNoChange;

    private WriteWatch() {}

    /** Watches, or ignores, the writes of the current thread until the watch is closed. */
    public static WriteWatch start(boolean enabled) {
        WriteWatch watch = new WriteWatch();
        OF_THREAD.set(enabled ? watch : null);
        return watch;
    }

    @Override
    public void close() {
        OF_THREAD.set(outer);
    }

    /** Adds the field {@code changed} to a result, if the command has written and is watched. */
    public static Object describe(Object result) {
        WriteWatch watch = OF_THREAD.get();
        if (watch == null || !(watch.sawChange || watch.sawNoChange) || !(result instanceof Map)) {
            return result;
        }
        Map<String, Object> fields = new LinkedHashMap<>(Json.fields(result));
        fields.putIfAbsent("changed", watch.sawChange);
        return fields;
    }

    /** Records that the command has found its work done, and needs no write for it. */
    public static void alreadyDone() {
        record(false);
    }

    /** Records a write that does not go through {@link PdClient}, such as one to a file. */
    public static void record(boolean changed) {
        WriteWatch watch = OF_THREAD.get();
        if (watch != null) {
            watch.sawChange |= changed;
            watch.sawNoChange |= !changed;
        }
    }

    /** Sends a write, and records whether it has changed anything. */
    static Response around(PdClient client, Request write, Supplier<Response> send) {
        WriteWatch watch = OF_THREAD.get();
        if (watch == null || watch.sawChange) {
            return send.get();
        }
        Object before = Cancellation.orElse(() -> subject(client, write), null);
        Response response;
        try {
            response = send.get();
        } catch (CtlException e) {
            watch.sawChange = e.exit() == ExitCode.UNKNOWN_OUTCOME;
            throw e;
        }
        record(
                before == null
                        || !before.equals(Cancellation.orElse(() -> subject(client, write), null)));
        return response;
    }

    /** Reads the state that a write may change, or returns null if every such write is a change. */
    private static Object subject(PdClient client, Request write) {
        if (is(
                write,
                ConfigApi.SET,
                ConfigApi.SET_SCHEDULE,
                ConfigApi.SET_REPLICATION,
                ConfigApi.SET_LABEL_PROPERTY,
                ConfigApi.SET_CLUSTER_VERSION,
                ConfigApi.SET_REPLICATION_MODE)) {
            // A follower serves ALL itself, and may lag. Parameters make a value temporary.
            return write.path().contains("?")
                    ? null
                    : trees(
                            client,
                            ConfigApi.ALL,
                            ConfigApi.SCHEDULE,
                            ConfigApi.REPLICATION,
                            ConfigApi.PD_SERVER,
                            ConfigApi.REPLICATION_MODE,
                            ConfigApi.LABEL_PROPERTIES,
                            ConfigApi.CLUSTER_VERSION);
        } else if (is(
                write,
                StoreApi.DELETE,
                StoreApi.SET_STATE,
                StoreApi.SET_LABELS,
                StoreApi.DELETE_LABEL,
                StoreApi.SET_WEIGHT,
                StoreApi.REMOVE_TOMBSTONES)) {
            return client
                    .get(WHAT, StoreApi.STORES.query("state=0&state=1&state=2"))
                    .stores()
                    .stream()
                    .map(WriteWatch::settingsOf)
                    .collect(Collectors.toSet());
        } else if (is(write, StoreApi.SET_LIMIT, StoreApi.SET_LIMITS)) {
            // Setting all limits also sets those of later stores, which only pd-node shows.
            boolean shown =
                    write.is(StoreApi.SET_LIMIT)
                            || client.getIfServed(WHAT, RaftApi.IDENTITY).isPresent();
            return shown ? trees(client, StoreApi.LIMITS, ConfigApi.SCHEDULE) : null;
        } else if (is(
                write,
                RuleApi.BATCH,
                RuleApi.SET_BUNDLE,
                RuleApi.SET_BUNDLES,
                RuleApi.DELETE_BUNDLE,
                RuleApi.SET_GROUP)) {
            return client.get(WHAT, RuleApi.BUNDLES).stream().map(WriteWatch::contentOf).toList();
        } else if (is(
                write,
                SchedulingApi.ADD_SCHEDULER,
                SchedulingApi.REMOVE_SCHEDULER,
                SchedulingApi.SET_CONFIG,
                SchedulingApi.SET_ROLES,
                SchedulingApi.REMOVE_STORE)) {
            return client.get(WHAT, SchedulingApi.SCHEDULERS).stream()
                    .collect(
                            Collectors.toMap(
                                    name -> name,
                                    name ->
                                            client.call(WHAT, SchedulingApi.CONFIG.at(name))
                                                    .body()));
        }
        return otherSubject(client, write);
    }

    private static Object otherSubject(PdClient client, Request write) {
        if (write.is(SchedulingApi.PAUSE_SCHEDULER)) {
            return Set.copyOf(client.get(WHAT, SchedulingApi.PAUSES));
        } else if (write.is(MemberApi.SET_PRIORITY)) {
            return client.members().members().stream()
                    .collect(
                            Collectors.toMap(
                                    MemberApi.Member::memberId, MemberApi.Member::leaderPriority));
        } else if (write.is(AdminApi.SET_LOG_LEVEL)) {
            return client.members().members().stream()
                    .map(member -> logLevel(client, member))
                    .toList();
        } else if (is(
                write,
                AuditApi.SET_MIDDLEWARE,
                AuditApi.SET_RATE_LIMIT,
                AuditApi.SET_GRPC_RATE_LIMIT)) {
            return trees(client, AuditApi.MIDDLEWARE);
        } else if (is(
                write,
                ResourceApi.SET_CONTROLLER,
                SchedulingApi.PAUSE_CHECKER,
                AdminApi.DELETE_MARKER,
                GcApi.END_HOLD)) {
            // A GET of the same path shows the state.
            return trees(client, Route.of("GET", write.path()));
        } else if (is(write, KeyspaceApi.SET_CONFIG, KeyspaceApi.SET_STATE)) {
            String name = KeyspaceApi.SET_STATE.values(write.path()).getFirst();
            return trees(client, KeyspaceApi.BY_NAME.atEncoded(name));
        } else if (write.is(GcApi.DELETE_SAFE_POINT)) {
            return client.get(WHAT, GcApi.SAFE_POINTS).serviceGcSafePoints().stream()
                    .map(GcApi.ServiceSafePoint::serviceId)
                    .toList();
        }
        return write.is(GcApi.CORRECT_TIMESTAMPS)
                ? client.get(WHAT, GcApi.FUTURE_TIMESTAMPS).values()
                : null;
    }

    private static boolean is(Request write, Route<?>... routes) {
        return Stream.of(routes).anyMatch(write::is);
    }

    private static List<Object> trees(PdClient client, Route<?>... routes) {
        return Stream.of(routes).map(route -> client.get(WHAT, route.raw())).toList();
    }

    /** Leaves out what a heartbeat changes. */
    private static Object settingsOf(StoreApi.Store one) {
        StoreApi.StoreMeta store = one.store();
        return List.of(
                store.id(),
                store.state(),
                store.physicallyDestroyed(),
                Set.copyOf(store.labels()),
                one.status().leaderWeight(),
                one.status().regionWeight());
    }

    /** Leaves out the version of each rule, which PD counts up for the same content too. */
    private static Object contentOf(RuleApi.Bundle bundle) {
        return List.of(
                bundle.groupId(),
                bundle.groupIndex(),
                bundle.groupOverride(),
                bundle.rules().stream().map(RuleApi.PlacementRule::input).toList());
    }

    private static String logLevel(PdClient client, MemberApi.Member member) {
        PdClient own = new PdClient(client.connection().withEndpoints(Endpoint.of(member)));
        return own.getLocal(WHAT, ConfigApi.ALL).log().level();
    }
}
