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
 * Decides which member serves a request under {@code /pd}. This member serves the member-local
 * paths and requests with the {@link #ALLOW_FOLLOWER} header. A follower forwards all other
 * requests to the PD leader, without checking whether the path exists.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PdApi implements HttpApi.Dispatcher {
    public static final String V1 = "/pd/api/v1";
    public static final String ALLOW_FOLLOWER = "PD-Allow-follower-handle";

    /**
     * The response header that identifies the pinged member. Two members may advertise the same
     * URL.
     */
    static final String MEMBER_NAME = "PD-Member-Name";

    /**
     * The path of the configuration endpoint. Each member serves it locally, because the response
     * contains the member's own startup configuration along with the replicated settings.
     */
    private static final String CONFIG = V1 + "/config";

    private static final String V2 = "/pd/api/v2";
    private static final List<String> LOCAL_PREFIXES =
            List.of(
                    V1 + "/admin/log",
                    V1 + FailureEndpoints.FAILURES,
                    V1 + "/status",
                    V1 + "/health",
                    ElectionEndpoints.PATH,
                    OpenApiEndpoints.PATH,
                    V1 + "/ping",
                    V1 + "/version",
                    V1 + "/debug/pprof",
                    V2 + "/ready",
                    V2 + "/livez");

    private final PdLeadership leadership;
    private final LeaderProxy proxy;

    /**
     * Creates the dispatcher.
     *
     * @param client sends requests to the leader
     * @param name the name of this node
     * @param timer schedules the retries while no leader is known; its tasks are short
     */
    public PdApi(
            PdLeadership leadership,
            MemberClient client,
            String name,
            ScheduledExecutorService timer) {
        this.leadership = leadership;
        this.proxy = new LeaderProxy(leadership, client, name, timer);
    }

    /** Percent-encodes a name for use as a header value. */
    static String headerValue(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    @Override
    public CompletionStage<HttpReply> dispatch(Router router, HttpCall call, String path) {
        return isServedLocally(call, path)
                ? router.route(call, path)
                : proxy.forward(call, path.startsWith(V2), () -> router.route(call, path));
    }

    private boolean isServedLocally(HttpCall call, String path) {
        return leadership.serving()
                || LOCAL_PREFIXES.stream().anyMatch(path::startsWith)
                || (call.method().equals("GET") && path.equals(CONFIG))
                || call.field(ALLOW_FOLLOWER).filter(value -> !value.isEmpty()).isPresent();
    }
}
