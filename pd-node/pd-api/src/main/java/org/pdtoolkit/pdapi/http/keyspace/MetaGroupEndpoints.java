package org.pdtoolkit.pdapi.http.keyspace;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.GroupErrors;

/**
 * The meta-service group endpoints. Every successful response lists all groups.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MetaGroupEndpoints implements HttpEndpoints {
    private static final String STATUS = "MetaServiceGroupStatusPatch";

    private final PdCluster cluster;
    private final Keyspaces keyspaces;

    public MetaGroupEndpoints(PdCluster cluster, Keyspaces keyspaces) {
        this.cluster = cluster;
        this.keyspaces = keyspaces;
    }

    @Override
    public void addTo(Router router) {
        router.add(
                        KeyspaceApi.META_GROUPS,
                        V2Api.requireBootstrapped(cluster, (call, v) -> V2Api.done(list())))
                .add(KeyspaceApi.SET_META_GROUPS, V2Api.requireBootstrapped(cluster, this::change))
                .add(
                        KeyspaceApi.SET_META_GROUP_STATUS,
                        V2Api.requireBootstrapped(cluster, this::status));
    }

    private HttpReply list() {
        return V2Api.ok(
                keyspaces.metaServiceGroups().stream()
                        .map(group ->
                                new KeyspaceApi.MetaGroup(
                                        group.id(),
                                        group.addresses(),
                                        new KeyspaceApi.MetaGroupStatus(
                                                group.keyspaces(), group.enabled()),
                                        group.keyspaces()))
                        .toList());
    }

    private CompletionStage<HttpReply> change(HttpCall call, List<String> variables) {
        Map<String, Optional<String>> changes = new TreeMap<>();
        V2Api.texts(Map.of("", V2Api.body(call, "map[string]*string")), "", "")
                .forEach((id, addresses) -> add(changes, id.strip(), addresses.map(String::strip)));
        return keyspaces.updateMetaServiceGroups(changes).thenApply(done -> list());
    }

    private static void add(
            Map<String, Optional<String>> changes, String id, Optional<String> addresses) {
        if (id.isEmpty()) {
            throw invalid("group ID cannot be empty or whitespace-only");
        }
        if (changes.containsKey(id)) {
            throw invalid("duplicate meta-service group ID after trimming");
        }
        // Reject a slash only when a group is added or updated, so that an existing group with a
        // slash in its id can still be removed.
        if (addresses.isPresent() && id.indexOf('/') >= 0) {
            throw invalid("group ID cannot contain '/'");
        }
        if (addresses.filter(String::isEmpty).isPresent()) {
            throw invalid("group addresses cannot be empty or whitespace-only");
        }
        changes.put(id, addresses);
    }

    private static ApiException invalid(String text) {
        return new ApiException(GroupErrors.META_INVALID, text);
    }

    private CompletionStage<HttpReply> status(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, STATUS);
        Integer count = V2Api.value(body, "assignment_count", Integer.class, STATUS);
        Boolean enabled = V2Api.value(body, "enabled", Boolean.class, STATUS);
        return keyspaces
                .updateMetaServiceGroupStatus(variables.get(0), count, enabled)
                .thenApply(done -> list());
    }
}
