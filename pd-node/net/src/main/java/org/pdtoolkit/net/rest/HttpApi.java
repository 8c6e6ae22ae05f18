package org.pdtoolkit.net.rest;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;

/**
 * Everything the client port answers over HTTP/1.1.
 *
 * <p>In this order: the access rules, OPTIONS, the redirect of an unclean path; then a path below
 * {@code /v3} goes to the JSON gateway, any other to the pages, if it is below {@code /pd} perhaps
 * those of the PD leader.
 *
 * <p>Thread: any; never blocks.
 */
public final class HttpApi implements HttpHandler {
    public static final String DASHBOARD = "/dashboard";

    private static final HttpReply NO_PD =
            Replies.plain(
                    501, "this node runs with --etcd-only: it has no Placement Driver services\n");

    private static final String OLD_GATEWAY = "/v3beta/";

    /** Decides which member answers a request for one of PD's pages. */
    public interface Dispatcher {
        CompletionStage<HttpReply> answer(Router pages, HttpCall call, String path);
    }

    private final AccessRules access;
    private final Router pages = new Router();
    private final HttpHandler gateway;
    private final Optional<? extends Dispatcher> pd;

    /**
     * @param gateway answers below {@code /v3/}
     * @param pd absent on a node without Placement Driver services
     */
    public HttpApi(
            AccessRules access,
            List<? extends HttpEndpoints> pages,
            HttpHandler gateway,
            Optional<? extends Dispatcher> pd) {
        this.access = access;
        this.gateway = gateway;
        this.pd = pd;
        pages.forEach(noun -> noun.addTo(this.pages));
    }

    @Override
    public CompletionStage<HttpReply> handle(HttpCall call) {
        Optional<HttpReply> refusal = access.refusal(call);
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(refusal.get())
                : dispatch(renamed(call)).thenApply(reply -> access.withFields(call, reply));
    }

    /** etcd's gateway had another path in its first years, which old clients still use. */
    private static HttpCall renamed(HttpCall call) {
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
            return CompletableFuture.completedFuture(Replies.plain(400, "400 Bad Request"));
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
        if (!path.startsWith("/pd/") && !path.startsWith(Router.RESOURCE_ROOT)) {
            return pages.answer(call, path);
        }
        return pd.map(part -> part.answer(pages, call, path))
                .orElseGet(() -> CompletableFuture.completedFuture(NO_PD));
    }
}
