package org.pdtoolkit.pdapi.http.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.V2Api;

/** Serves the audit log. PD does not have this endpoint. */
public final class AuditEndpoints implements HttpEndpoints {
    private static final int DEFAULT_LIMIT = 20;

    private final AuditStore store;

    public AuditEndpoints(AuditStore store) {
        this.store = store;
    }

    @Override
    public void addTo(Router router) {
        router.add(AuditApi.RECORDS, this::records);
    }

    private CompletionStage<HttpReply> records(HttpCall call, List<String> variables) {
        long before = number(call, "before", Long.MAX_VALUE);
        long limit = number(call, "limit", DEFAULT_LIMIT);
        if (before < 1 || limit < 1) {
            return V2Api.done(
                    HttpResponses.message(
                            400,
                            "the query parameters 'limit' and 'before' must be positive integers"));
        }
        boolean serializable = Query.first(call, "serializable").equals("true");
        return store.read(before, (int) Math.min(limit, AuditStore.KEPT_MAX), serializable)
                .thenApply(records ->
                        HttpResponses.tree(
                                200, records.stream().map(AuditEndpoints::toJson).toList()))
                .exceptionally(FailureReplies::failed);
    }

    private static Object toJson(AuditStore.Entry entry) {
        Map<Object, Object> json = new LinkedHashMap<>();
        json.put("number", entry.number());
        entry.json().forEach(json::putIfAbsent);
        json.put("intact", entry.intact());
        return json;
    }

    private static long number(HttpCall call, String name, long absent) {
        try {
            return Query.has(call, name) ? Long.parseLong(Query.first(call, name)) : absent;
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
