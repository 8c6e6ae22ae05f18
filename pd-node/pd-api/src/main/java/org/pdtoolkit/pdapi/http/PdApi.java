package org.pdtoolkit.pdapi.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.PdLeadership;

/**
 * Who answers PD's REST calls, which are below {@code /pd}: some paths, and requests that ask for
 * it, are answered here; all others by the PD leader, which a follower asks before it even looks
 * whether it knows the path.
 *
 * <p>Thread: any; never blocks.
 */
public final class PdApi implements HttpApi.Dispatcher {
    public static final String V1 = "/pd/api/v1";
    public static final String ALLOW_FOLLOWER = "PD-Allow-follower-handle";

    /** Who answers a ping: another member may advertise the same URL. */
    static final String MEMBER_NAME = "PD-Member-Name";

    /** Shows what this node was started with, beside the replicated settings. */
    private static final String CONFIG = V1 + "/config";

    private static final String V2 = "/pd/api/v2";
    private static final List<String> LOCAL_PREFIXES =
            List.of(
                    V1 + "/admin/log",
                    V1 + FailureEndpoints.FAILURES,
                    V1 + "/status",
                    V1 + "/health",
                    ElectionEndpoints.PATH,
                    DescriptionEndpoints.PATH,
                    V1 + "/ping",
                    V1 + "/version",
                    V1 + "/debug/pprof",
                    V2 + "/ready",
                    V2 + "/livez");

    private final PdLeadership leadership;
    private final LeaderProxy proxy;

    /**
     * @param client asks the leader
     * @param name of this node
     * @param timer for waits; its tasks are short
     */
    public PdApi(
            PdLeadership leadership,
            MemberClient client,
            String name,
            ScheduledExecutorService timer) {
        this.leadership = leadership;
        this.proxy = new LeaderProxy(leadership, client, name, timer);
    }

    /** A member's name as the value of a header field. */
    static String fieldText(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    @Override
    public CompletionStage<HttpReply> answer(Router pages, HttpCall call, String path) {
        return answeredHere(call, path)
                ? pages.answer(call, path)
                : proxy.forward(call, path.startsWith(V2), () -> pages.answer(call, path));
    }

    private boolean answeredHere(HttpCall call, String path) {
        return leadership.serving()
                || LOCAL_PREFIXES.stream().anyMatch(path::startsWith)
                || (call.method().equals("GET") && path.equals(CONFIG))
                || call.field(ALLOW_FOLLOWER).filter(value -> !value.isEmpty()).isPresent();
    }
}
