package org.pdtoolkit.pdapi.http;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Handles the endpoints of PD's microservice mode. They respond as a PD without microservices does,
 * because clients call them to detect the mode.
 */
public final class MicroserviceEndpoints implements HttpEndpoints {
    private static final String SERVICES = Router.V2_ROOT + "/ms";
    private static final String GROUPS = Router.V2_ROOT + "/tso/keyspace-groups";
    private static final String SPLIT = "SplitKeyspaceGroupByIDParams";
    private static final String MERGE = "MergeKeyspaceGroupsParams";
    private static final long GROUP_MAX = 4_096;

    private final PdCluster cluster;

    public MicroserviceEndpoints(PdCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void addTo(Router router) {
        HttpEndpoint none = (call, variables) -> refused(404, "not support microservice");
        router.add("GET", SERVICES + "/members/{service}", none)
                .add("GET", SERVICES + "/primary/{service}", none)
                .add("POST", SERVICES + "/tso/primary/evict", none)
                .add("GET", GROUPS, validated(MicroserviceEndpoints::list))
                .add("POST", GROUPS, validated((call, variables) -> noGroups()))
                .add("GET", GROUPS + "/{id}", group())
                .add("DELETE", GROUPS + "/{id}", group())
                .add("PATCH", GROUPS + "/{id}", group())
                .add("PATCH", GROUPS + "/{id}/{node}", group())
                // This route matches a node address that is a URL with unescaped slashes, such as
                // http://host:port.
                .add("PATCH", GROUPS + "/{id}/{scheme}/{nothing}/{node}", group())
                .add("POST", GROUPS + "/{id}/alloc", group())
                .add("POST", GROUPS + "/{id}/split", validated(this::split))
                .add("DELETE", GROUPS + "/{id}/split", group())
                .add("POST", GROUPS + "/{id}/merge", validated(this::merge))
                .add("DELETE", GROUPS + "/{id}/merge", group())
                .add("DELETE", GROUPS + "/{id}/keyspaces", group());
    }

    private static CompletionStage<HttpReply> refused(int status, String text) {
        return V2Api.done(V2Api.message(status, text));
    }

    private static CompletionStage<HttpReply> noGroups() {
        return refused(500, "keyspace group manager is not initialized");
    }

    private static CompletionStage<HttpReply> badId() {
        return refused(400, "invalid keyspace group id");
    }

    private static boolean isGroup(Object id) {
        return id == null || (id instanceof Long number && number >= 0 && number <= GROUP_MAX);
    }

    /** Wraps an endpoint to require a bootstrapped cluster and a valid keyspace group ID. */
    private HttpEndpoint validated(HttpEndpoint endpoint) {
        return (call, variables) ->
                V2Api.answer(() -> {
                    if (!cluster.bootstrapped()) {
                        throw new ApiException(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED);
                    }
                    boolean valid =
                            variables.isEmpty()
                                    || (variables.get(0).matches("\\d{1,18}")
                                            && isGroup(Long.valueOf(variables.get(0))));
                    return valid ? endpoint.handle(call, variables) : badId();
                });
    }

    private static CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        for (String name : List.of("page_token", "limit")) {
            String number = Query.first(call, name);
            if (!number.matches("\\d*")) {
                throw new ApiException(
                        DataErrors.NUMBER_NOT_READ,
                        name.equals("limit") ? "ParseInt" : "ParseUint",
                        number);
            }
        }
        return noGroups();
    }

    private HttpEndpoint group() {
        return validated((call, variables) -> noGroups());
    }

    private CompletionStage<HttpReply> split(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, SPLIT);
        if (!isGroup(body.get("new-id"))) {
            return badId();
        }
        long start = number(body, "start-keyspace-id");
        long end = number(body, "end-keyspace-id");
        if (isEmpty(body, "keyspaces") && start == 0 && end == 0) {
            return refused(400, "invalid empty keyspaces");
        }
        return start > end ? refused(400, "invalid start/end keyspace id") : noGroups();
    }

    private static long number(Map<?, ?> body, String name) {
        return body.get(name) instanceof Number number ? number.longValue() : 0;
    }

    private static boolean isEmpty(Map<?, ?> body, String name) {
        return !(body.get(name) instanceof List<?> list) || list.isEmpty();
    }

    private CompletionStage<HttpReply> merge(HttpCall call, List<String> variables) {
        Map<?, ?> body = V2Api.body(call, MERGE);
        boolean all = Boolean.TRUE.equals(body.get("merge-all-into-default"));
        if (all != isEmpty(body, "merge-list")) {
            return refused(
                    400,
                    all
                            ? "non-empty merge list when merge all into default"
                            : "invalid empty merge list");
        }
        return noGroups();
    }
}
