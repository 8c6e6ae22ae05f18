package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.cluster.rule.LabelRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Test fixture for placement rules, label rules and affinity groups. Runs their endpoints, and the
 * code that loads them from storage, on the calling thread. Tests write JSON with single quotes.
 */
final class RuleFixture {
    static final long NOW = 1_700_000_000_000L;
    static final String RULES = "v1/config/rules";
    static final String LABELS = "v1/config/region-label/rules";
    static final String AFFINITY = "v2/affinity-groups";

    final ScriptedScheduling store = new ScriptedScheduling(new ClusterReaders(() -> NOW));
    final Cluster cluster = store.scheduling.cluster();
    private final Router router = new Router();

    RuleFixture() {
        ScriptedPlacement placement = new ScriptedPlacement();
        placement.bootstrapped = true;
        new RuleEndpoints(placement, new RuleRequests(store, () -> NOW), Runnable::run)
                .addTo(router);
        new LabelEndpoints(placement, store, new LabelRequests(store), () -> NOW, Runnable::run)
                .addTo(router);
        new AffinityEndpoints(placement, new AffinityRequests(store, () -> NOW)).addTo(router);
    }

    /** Returns the status and the body of the response. */
    String send(String method, String path, String body) {
        HttpReply reply = reply(method, path, body);
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8);
    }

    HttpReply reply(String method, String path, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        "/pd/api/" + path,
                        List.of(),
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        return router.route(call, call.rawPath()).toCompletableFuture().join();
    }

    String call(String method, String path, String body) {
        String response = send(method, path, body);
        assertEquals("200", response.substring(0, 3), response);
        return response;
    }

    static String join(int from, int until, IntFunction<String> item) {
        return IntStream.range(from, until).mapToObj(item).collect(Collectors.joining(","));
    }

    private static Bytes key(int number) {
        return Bytes.wrap(HexFormat.of().parseHex("%08x00000000fb".formatted(number)));
    }

    static KeySpan span(int from, int until) {
        return new KeySpan(key(from), key(until));
    }

    static String range(int from, int until) {
        return "'start_key':'" + key(from).toHex() + "','end_key':'" + key(until).toHex() + "'";
    }

    /**
     * Returns the JSON of a placement rule.
     *
     * @param more additional JSON fields, each preceded by a comma
     */
    static String rule(String id, String range, String more) {
        return "{'group_id':'g','id':'" + id + "','role':'learner','count':1," + range + more + "}";
    }

    static String labelRule(String id, String range) {
        return "{'id':'%s','labels':[{'key':'schedule','value':'deny'}],".formatted(id)
                + "'rule_type':'key-range','data':[{%s}]}".formatted(range);
    }

    static String affinityGroup(String id, int from, int until) {
        return "'%s':{'ranges':[{'start_key':'%s','end_key':'%s'}]}"
                .formatted(id, base64(from), base64(until));
    }

    private static String base64(int number) {
        return Base64.getEncoder().encodeToString(key(number).toArray());
    }
}
