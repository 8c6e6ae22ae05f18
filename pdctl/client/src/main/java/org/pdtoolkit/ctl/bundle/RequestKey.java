package org.pdtoolkit.ctl.bundle;

import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;

/**
 * Identifies a recorded request. Requests with equal keys get the same response from a bundle.
 *
 * @param member the client URL if each member has its own response; otherwise empty
 * @param path the URL path, without the parameters that only narrow a history query
 * @param message the gRPC request in hex; empty for HTTP, whose request bodies are only filters
 */
public record RequestKey(String member, String path, String message) {

    private static final String PROBE = "probe";

    /** The prefixes of the paths that a member handles itself, even without the local header. */
    private static final List<String> LOCAL_PATHS =
            List.of(
                    HistoryApi.EVENTS.path(),
                    HistoryApi.HEAT.path(),
                    HistoryApi.HOT_REGIONS.path(),
                    RaftApi.ELECTIONS.path(),
                    "/etcdserverpb.Maintenance/",
                    "/etcdserverpb.Cluster/");

    /** pdctl applies these filters again, so the whole recorded history is a valid response. */
    private static final Set<String> HISTORY_FILTERS =
            Set.of(
                    "since",
                    "until",
                    "kind",
                    "store_id",
                    "region_id",
                    "key",
                    "limit",
                    "replicated",
                    "step",
                    "start_key",
                    "end_key");

    /**
     * Returns the key of a request to a member.
     *
     * @param request {@code null} for a probe
     * @param message {@code null} unless the request is a gRPC call
     */
    public static RequestKey of(Endpoint member, Request request, ProtoMessage message) {
        if (request == null) {
            return new RequestKey(member.base(), PROBE, "");
        }
        String path = request.path();
        boolean local = request.isLocal() || LOCAL_PATHS.stream().anyMatch(path::startsWith);
        return new RequestKey(
                local ? member.base() : "",
                HistoryApi.EVENTS.matches(path) || HistoryApi.HEAT.matches(path)
                        ? withoutFilters(path)
                        : path,
                message == null ? "" : HexFormat.of().formatHex(message.bytes()));
    }

    private static String withoutFilters(String path) {
        String[] parts = path.split("\\?", 2);
        StringJoiner kept = new StringJoiner("&", parts[0] + "?", "").setEmptyValue(parts[0]);
        if (parts.length == 2) {
            for (String parameter : parts[1].split("&", -1)) {
                if (!parameter.isEmpty() && !HISTORY_FILTERS.contains(parameter.split("=", 2)[0])) {
                    kept.add(parameter);
                }
            }
        }
        return kept.toString();
    }
}
