package org.pdtoolkit.pdapi.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.kv.group.MemberState.Action;
import org.pdtoolkit.kv.group.MemberState.Call;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.WriteDrain;

/**
 * Decides which member serves a request under {@code /pd}. This member serves the routes that
 * {@link EndpointTable} marks as local, and requests with the {@link #ALLOW_FOLLOWER} header, if
 * its {@link MemberState} serves that kind of call. A follower forwards all other requests to the
 * PD leader, without checking whether the path exists.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PdApi implements HttpApi.Dispatcher {
    public static final String V1 = "/pd/api/v1";
    public static final String ALLOW_FOLLOWER = "PD-Allow-follower-handle";

    /**
     * The response of a leader that has handed over instead of running the request. It appears in
     * the audit log, and the client gets the next leader's response.
     */
    public static final HttpReply HANDED_OVER =
            HttpResponses.message(307, "handed over; the next leader runs the request")
                    .withAttachment(new Object());

    /**
     * The response header that identifies the pinged member. Two members may advertise the same
     * URL.
     */
    static final String MEMBER_NAME = "PD-Member-Name";

    /**
     * The request header that names the only member that may serve the request, by its decimal ID.
     * Any other member responds with 421, upon which a proxy tries the next one.
     */
    private static final String MEMBER_ID = "PD-Member-ID";

    /**
     * The paths whose routes are all local, up to their first placeholder. A request for an unknown
     * method or subpath there, such as a misspelled readiness check, fails without a leader too.
     */
    private static final List<String> LOCAL_PATHS = localPaths();

    private final PdLeadership leadership;
    private final LeaderProxy proxy;
    private final String memberId;

    /**
     * Creates the dispatcher.
     *
     * @param client sends requests to the leader
     * @param name the name of this node
     * @param memberId the ID of this member
     * @param timer schedules the retries while no leader is known; its tasks are short
     */
    public PdApi(
            PdLeadership leadership,
            WriteDrain writes,
            MemberClient client,
            String name,
            long memberId,
            ScheduledExecutorService timer) {
        this.leadership = leadership;
        this.memberId = Long.toUnsignedString(memberId);
        this.proxy = new LeaderProxy(leadership, writes, client, name, memberId, timer);
    }

    /** Percent-encodes a name for use as a header value. */
    static String headerValue(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    @Override
    public CompletionStage<HttpReply> dispatch(Router router, HttpCall call, String path) {
        Optional<String> wanted = call.field(MEMBER_ID);
        if (wanted.isPresent() && !wanted.get().equals(memberId)) {
            String text = "the request is for another member, but this URL belongs to member ";
            return V2Api.done(HttpResponses.message(421, text + memberId));
        }
        Supplier<CompletionStage<HttpReply>> onLeader =
                () ->
                        proxy.forward(
                                call,
                                path,
                                needsRegions(router, call),
                                () -> router.route(call, path));
        Call kind = kindOf(router, call, path);
        MemberState state = leadership.memberState();
        boolean local = kind != Call.LEADER_HTTP && state.actionFor(kind) == Action.SERVE;
        if (!local && wanted.isPresent()) {
            return V2Api.done(HttpResponses.message(503, "this member is " + state.label()));
        }
        CompletionStage<HttpReply> first = local ? router.route(call, path) : onLeader.get();
        return first.thenCompose(reply -> handedOver(reply) ? onLeader.get() : V2Api.done(reply))
                .thenApply(reply ->
                        handedOver(reply)
                                ? HttpResponses.message(
                                        503, "the leader changed again; repeat the request")
                                : reply);
    }

    private static boolean handedOver(HttpReply reply) {
        return reply.attachment().equals(HANDED_OVER.attachment());
    }

    private static boolean needsRegions(Router router, HttpCall call) {
        return router.template(call)
                .map(template -> EndpointTable.ofRoute(call.method(), template).loading())
                .filter(EndpointTable.Loading.SERVES::equals)
                .isEmpty();
    }

    private static Call kindOf(Router router, HttpCall call, String path) {
        boolean anyMember =
                call.field(MEMBER_ID).isPresent()
                        || call.field(ALLOW_FOLLOWER).filter(value -> !value.isEmpty()).isPresent();
        Call other = anyMember ? Call.STORE : Call.LEADER_HTTP;
        return router.template(call)
                .map(template -> EndpointTable.ofRoute(call.method(), template).kind(other))
                .orElseGet(
                        () -> LOCAL_PATHS.stream().anyMatch(path::startsWith) ? Call.OWN : other);
    }

    private static List<String> localPaths() {
        Map<String, Boolean> local = new HashMap<>();
        for (ApiRoute route : ApiRoute.all()) {
            String path = route.path().replaceFirst("/\\{.*", "");
            local.merge(path, route.rule().local(), Boolean::logicalAnd);
        }
        return local.keySet().stream().filter(local::get).toList();
    }
}
