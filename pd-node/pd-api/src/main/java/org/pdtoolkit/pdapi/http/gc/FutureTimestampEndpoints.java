package org.pdtoolkit.pdapi.http.gc;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.gc.FutureTimestamps;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;

/** Lists and corrects the stored timestamps that are ahead of the TSO. */
public final class FutureTimestampEndpoints implements HttpEndpoints {
    private static final String PATH = "/gc/future-timestamps";

    private final PdCluster cluster;
    private final FutureTimestamps timestamps;

    public FutureTimestampEndpoints(PdCluster cluster, FutureTimestamps timestamps) {
        this.cluster = cluster;
        this.timestamps = timestamps;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .add("GET", PATH, this::list)
                .add("DELETE", PATH, this::correct);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        return timestamps.list().thenApply(found -> HttpResponses.tree(200, json(found)));
    }

    private static Map<String, Object> json(FutureTimestamps.Listing found) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("current", found.current());
        json.put("values", found.values().stream().map(FutureTimestampEndpoints::json).toList());
        return json;
    }

    private static Map<String, Object> json(FutureTimestamps.Value value) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", value.kind().name().toLowerCase(Locale.ROOT));
        json.put("keyspace_id", value.keyspaceId());
        json.put("timestamp", new BigInteger(Long.toUnsignedString(value.timestamp())));
        return json;
    }

    private CompletionStage<HttpReply> correct(HttpCall call, List<String> variables) {
        return timestamps
                .correct(Query.first(call, "force").equals("true"))
                .thenApply(found -> HttpResponses.message(200, message(found.values().size())));
    }

    private static String message(int count) {
        return count == 0
                ? "No stored value is ahead of the timestamps."
                : "Corrected " + count + (count == 1 ? " value." : " values.");
    }
}
