package org.pdtoolkit.pdapi.http.keyspace;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * The keyspace endpoints below {@code /pd/api/v2}. Keyspaces cannot be created over gRPC.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class KeyspaceEndpoints implements HttpEndpoints {
    private static final String KEYSPACES = Router.V2_ROOT + "/keyspaces";

    private static final String CREATE = "CreateKeyspaceParams";
    private static final String CREATE_BY_ID = "CreateKeyspaceByIDParams";
    private static final String UPDATE = "UpdateConfigParams";

    private final PdCluster cluster;
    private final Keyspaces keyspaces;

    public KeyspaceEndpoints(PdCluster cluster, Keyspaces keyspaces) {
        this.cluster = cluster;
        this.keyspaces = keyspaces;
    }

    @Override
    public void addTo(Router router) {
        router.add(KeyspaceApi.CREATE, V2Api.requireBootstrapped(cluster, this::create))
                .add(
                        KeyspaceApi.CREATE_WITH_ID,
                        V2Api.requireBootstrapped(cluster, this::createWithId))
                .add(KeyspaceApi.KEYSPACES, V2Api.requireRecords(cluster, this::list))
                .add(KeyspaceApi.BY_ID, V2Api.requireRecords(cluster, this::byId))
                .add(KeyspaceApi.BY_NAME, V2Api.requireRecords(cluster, this::named))
                .add(KeyspaceApi.SET_CONFIG, V2Api.requireBootstrapped(cluster, this::configure))
                .add(KeyspaceApi.SET_STATE, V2Api.requireBootstrapped(cluster, this::move));
    }

    private CompletionStage<HttpReply> create(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, CREATE);
        return response(
                keyspaces.create(
                        OptionalLong.empty(),
                        V2Api.text(body, "name", CREATE),
                        settings(body, CREATE)));
    }

    private CompletionStage<HttpReply> createWithId(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, CREATE_BY_ID);
        OptionalLong id = V2Api.id(body, "id", CREATE_BY_ID);
        if (id.isEmpty()) {
            throw new ApiException(DataErrors.KEYSPACE_INCOMPLETE, "id");
        }
        String name = V2Api.text(body, "name", CREATE_BY_ID);
        if (name.isEmpty()) {
            throw new ApiException(DataErrors.KEYSPACE_INCOMPLETE, "name");
        }
        return response(keyspaces.create(id, name, settings(body, CREATE_BY_ID)));
    }

    private static Map<String, String> settings(Map<?, ?> body, String type) {
        Map<String, String> settings = new TreeMap<>();
        V2Api.texts(body, "config", type)
                .forEach((name, value) -> settings.put(name, value.orElse("")));
        return settings;
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        long from = number(call, "page_token", "ParseUint");
        long limit = number(call, "limit", "ParseInt");

        // Fetch one extra keyspace; its id is the token for the next page.
        int asked = limit == 0 ? 0 : (int) Math.min(limit + 1, Integer.MAX_VALUE);
        List<KeyspaceMeta> found = keyspaces.directory().from(from, asked);
        boolean more = asked > 0 && found.size() == asked;
        List<KeyspaceMeta> page = more ? found.subList(0, asked - 1) : found;
        String next = more ? Integer.toString(found.get(asked - 1).getId()) : "";
        return V2Api.done(
                V2Api.ok(
                        new KeyspaceApi.Keyspaces(
                                found.isEmpty()
                                        ? null
                                        : page.stream().map(KeyspaceEndpoints::describe).toList(),
                                next)));
    }

    /**
     * Parses a query parameter, or returns 0 if it is absent.
     *
     * @param parser the name of the Go function that PD's error message mentions
     */
    private static long number(HttpCall call, String name, String parser) {
        List<String> values = Query.values(call, name);
        String text = values.isEmpty() ? "" : values.get(0);
        if (text.isEmpty()) {
            return 0;
        }
        if (parser.equals("ParseInt") && text.matches("-\\d{1,18}")) {
            // A negative limit means no limit.
            return 0;
        }
        if (!text.matches("\\d{1,10}")) {
            throw new ApiException(DataErrors.NUMBER_NOT_READ, parser, text);
        }
        return Long.parseLong(text);
    }

    private static CompletionStage<HttpReply> found(Optional<KeyspaceMeta> keyspace) {
        return V2Api.done(
                response(
                        keyspace.orElseThrow(
                                () -> new ApiException(DataErrors.KEYSPACE_NOT_FOUND))));
    }

    private CompletionStage<HttpReply> byId(HttpCall call, List<String> variables) {
        if (!variables.get(0).matches("\\d{1,18}")) {
            return V2Api.done(V2Api.message(500, "invalid keyspace id"));
        }
        return found(keyspaces.directory().get(Long.parseLong(variables.get(0))));
    }

    private CompletionStage<HttpReply> named(HttpCall call, List<String> variables) {
        Optional<KeyspaceMeta> keyspace = keyspaces.directory().named(variables.get(0));
        if (keyspace.isPresent() && Query.values(call, "force_refresh_group_id").contains("true")) {
            // Keyspace groups exist only in PD's microservice mode.
            return V2Api.done(V2Api.message(500, "keyspace group manager is not initialized"));
        }
        return found(keyspace);
    }

    private CompletionStage<HttpReply> configure(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, UPDATE);
        Map<String, Optional<String>> changes = V2Api.texts(body, "config", UPDATE);

        return response(
                keyspaces.updateConfig(
                        variables.get(0), changes, V2Api.texts(body, "preconditions", UPDATE)));
    }

    private CompletionStage<HttpReply> move(HttpCall call, List<String> variables) {
        String wanted =
                V2Api.text(V2Api.body(call, "UpdateStateParam"), "state", "UpdateStateParam")
                        .toUpperCase(Locale.ROOT);
        for (KeyspaceState state : KeyspaceState.values()) {
            if (state != KeyspaceState.UNRECOGNIZED && state.name().equals(wanted)) {
                return response(keyspaces.updateState(variables.get(0), state));
            }
        }
        return V2Api.done(HttpReply.of(400, HttpResponses.JSON_V2, "{}"));
    }

    private static CompletionStage<HttpReply> response(CompletableFuture<KeyspaceMeta> keyspace) {
        return keyspace.thenApply(KeyspaceEndpoints::response);
    }

    private static HttpReply response(KeyspaceMeta keyspace) {
        return V2Api.ok(describe(keyspace));
    }

    private static KeyspaceApi.Keyspace describe(KeyspaceMeta keyspace) {
        return new KeyspaceApi.Keyspace(
                Integer.toUnsignedLong(keyspace.getId()),
                keyspace.getName(),
                keyspace.getState().name(),
                keyspace.getCreatedAt(),
                keyspace.getStateChangedAt(),
                new TreeMap<>(keyspace.getConfigMap()));
    }
}
