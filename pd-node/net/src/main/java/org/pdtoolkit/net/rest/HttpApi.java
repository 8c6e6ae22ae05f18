package org.pdtoolkit.net.rest;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;

/**
 * The top-level handler for HTTP/1.1 requests on the client port.
 *
 * <p>It applies the access rules, handles OPTIONS, and redirects non-canonical paths, in that
 * order. Paths under {@code /v3} then go to the JSON gateway and all others through the router's
 * guard to the router. Requests under {@code /pd} may be forwarded to the PD leader.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class HttpApi implements HttpHandler {
    public static final String DASHBOARD = "/dashboard";

    /**
     * The page at the Dashboard's address. Its first line is that of a PD without the Dashboard.
     */
    public static final String DASHBOARD_HELP =
            """
            Dashboard is not built.
            pd-node works with the standalone TiDB Dashboard. Run

                tidb-dashboard --pd MEMBER_URL --feature-version TIDB_VERSION --data-dir DIR

            and open http://127.0.0.1:12333/dashboard/ on that host.
            The manual has the details in guides/dashboard.md.
            """;

    private static final HttpReply NO_PD =
            HttpResponses.plain(
                    501, "the PD API is not available: this node runs with --etcd-only\n");

    private static final String OLD_GATEWAY = "/v3beta/";
    private static final Pattern MONITORING =
            Pattern.compile("/metrics|/health|/(livez|readyz)(/\\w+)?");

    /** Decides whether a PD API request is handled locally or forwarded to another member. */
    public interface Dispatcher {
        CompletionStage<HttpReply> dispatch(Router router, HttpCall call, String path);
    }

    private final AccessRules access;
    private final Router router = new Router();
    private final HttpHandler gateway;
    private final Optional<? extends Dispatcher> pd;

    /**
     * Creates the handler and registers the endpoints.
     *
     * @param gateway handles paths under {@code /v3/}
     * @param pd the dispatcher for PD's API; empty on a node that runs with {@code --etcd-only}
     */
    public HttpApi(
            AccessRules access,
            List<? extends HttpEndpoints> endpoints,
            HttpHandler gateway,
            Optional<? extends Dispatcher> pd) {
        this.access = access;
        this.gateway = gateway;
        this.pd = pd;
        endpoints.forEach(group -> group.addTo(router));
    }

    @Override
    public CompletionStage<HttpReply> handle(HttpCall call) {
        return access.apply(renamed(call), this::dispatch);
    }

    /**
     * Returns the handler for {@code --listen-metrics-urls}, which serves only the metrics and the
     * health checks. Roles and origins apply as on the client port. The host allowlist does not, as
     * in etcd.
     */
    public HttpHandler monitoring() {
        AccessRules rules = access.forAnyHost();
        return call -> rules.apply(call, this::monitor);
    }

    private CompletionStage<HttpReply> monitor(HttpCall call) {
        return MONITORING.matcher(call.rawPath()).matches()
                ? router.guarded(call, this::route)
                : CompletableFuture.completedFuture(HttpResponses.notFound());
    }

    /** Rewrites etcd's former gateway prefix {@code /v3beta/}, which old clients still use. */
    public static HttpCall renamed(HttpCall call) {
        return call.target().startsWith(OLD_GATEWAY)
                ? call.withTarget("/v3/" + call.target().substring(OLD_GATEWAY.length()))
                : call;
    }

    private CompletionStage<HttpReply> dispatch(HttpCall call) {
        if (call.method().equals("OPTIONS")) {
            return CompletableFuture.completedFuture(HttpReply.empty(200));
        }
        String path = call.rawPath();
        if (!path.startsWith("/")) {
            return CompletableFuture.completedFuture(HttpResponses.plain(400, "400 Bad Request"));
        }
        Optional<HttpReply> redirect = CleanPath.redirect(call, path);
        if (redirect.isPresent()) {
            return CompletableFuture.completedFuture(redirect.get());
        }
        if (path.equals("/v3")
                || path.equals("/pd")
                || path.equals(Router.V2_ROOT)
                || (pd.isPresent() && path.equals(DASHBOARD))) {
            return CompletableFuture.completedFuture(CleanPath.to(call, path + "/"));
        }
        if (path.startsWith("/v3/")) {
            return gateway.handle(call);
        }
        return router.guarded(call, this::route);
    }

    private CompletionStage<HttpReply> route(HttpCall call) {
        String path = call.rawPath();
        if (pd.isPresent() && path.startsWith(DASHBOARD + "/") && !path.equals(DASHBOARD + "/")) {
            return CompletableFuture.completedFuture(HttpResponses.plain(404, DASHBOARD_HELP));
        }
        if (!path.startsWith("/pd/") && !path.startsWith(Router.RESOURCE_ROOT)) {
            return router.route(call, path);
        }
        return pd.map(part -> part.dispatch(router, call, path))
                .orElseGet(() -> CompletableFuture.completedFuture(NO_PD));
    }
}
