package org.pdtoolkit.net.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.PathTree.Match;
import org.pdtoolkit.wire.ApiException;

/**
 * Routes a request to its endpoint, by exact path or by a template with placeholders for whole
 * segments.
 *
 * <p>As in PD, a trailing slash is significant and an unknown path returns 404. A known path with
 * another method, including HEAD, returns an empty 405, or 404 in the v2 API. Implementations of
 * {@link HttpEndpoints} register the routes.
 */
public final class Router {
    /** The wildcard to pass as the method of a route that accepts every HTTP method. */
    public static final String ANY = Route.ANY;

    /** Prefix of PD's v2 API, which has its own rules for 404 and trailing slashes. */
    public static final String V2_ROOT = "/pd/api/v2";

    /** Prefix of the resource manager's API, which is routed like the v2 API. */
    public static final String RESOURCE_ROOT = "/resource-manager/";

    /**
     * The prefix of a route placeholder whose path segment is passed to the endpoint undecoded,
     * because it may contain encoded slashes.
     */
    private static final String AS_SENT = "{%";

    /**
     * A route.
     *
     * @param order the number of routes that were added before it
     */
    private record Entry(int order, String method, String template, HttpEndpoint endpoint) {}

    /** A filter that runs before every endpoint and may respond instead of it. */
    public interface Filter {
        /**
         * Filters one request.
         *
         * @param route the endpoint's path template
         * @param endpoint invokes the endpoint
         */
        CompletionStage<HttpReply> apply(
                HttpCall call, String route, Supplier<CompletionStage<HttpReply>> endpoint);
    }

    /** A check that runs before a request is routed or forwarded, and may respond instead. */
    public interface Guard {
        CompletionStage<HttpReply> apply(HttpCall call, HttpHandler next);
    }

    private static final Filter OPEN = (call, route, endpoint) -> endpoint.get();

    private final List<Entry> routes = new ArrayList<>();
    private final PathTree<Entry> byDecodedPath = new PathTree<>();
    private final PathTree<Entry> byPathAsSent = new PathTree<>();
    private Filter gate = OPEN;
    private Guard guard = (call, next) -> next.handle(call);

    /**
     * Adds a route.
     *
     * @param template segments separated by slashes; {@code {…}} matches any one segment, and a
     *     final {@code {%…}} matches a segment that the endpoint decodes itself
     */
    public Router add(String method, String template, HttpEndpoint endpoint) {
        Entry route = new Entry(routes.size(), method, template, endpoint);
        routes.add(route);
        (template.contains(AS_SENT) ? byPathAsSent : byDecodedPath).add(template, route);
        return this;
    }

    public Router add(Route<?> route, HttpEndpoint endpoint) {
        return add(route.method(), route.path(), endpoint);
    }

    public Router withFilter(Filter wanted) {
        gate = wanted;
        return this;
    }

    public Router withGuard(Guard wanted) {
        guard = wanted;
        return this;
    }

    /** Passes a request through the guard to {@code next}. */
    CompletionStage<HttpReply> guarded(HttpCall call, HttpHandler next) {
        return guard.apply(call, next);
    }

    /** Returns the path template of the route that would serve a request. */
    public Optional<String> template(HttpCall call) {
        try {
            return Optional.ofNullable(first(matches(call.rawPath()), call))
                    .map(found -> found.route().template());
        } catch (ApiException undecodable) {
            return Optional.empty();
        }
    }

    /**
     * Passes a request through the filter to its endpoint.
     *
     * @param path the path as sent; most routes are matched against its decoded form
     */
    public CompletionStage<HttpReply> route(HttpCall call, String path) {
        return route(call, path, gate);
    }

    /**
     * Runs an internal GET request on behalf of the client request {@code cause}, bypassing the
     * {@link Filter}.
     */
    public CompletionStage<HttpReply> internalGet(HttpCall cause, String target) {
        HttpCall call =
                new HttpCall(
                        "GET",
                        target,
                        List.of(),
                        new byte[0],
                        cause.client(),
                        cause.disconnected());
        return route(call, call.rawPath(), OPEN);
    }

    /** Returns every route as "METHOD path". */
    public List<String> routes() {
        return routes.stream().map(route -> route.method() + " " + route.template()).toList();
    }

    /**
     * Returns the routes of any method that match a path.
     *
     * @throws ApiException if the path cannot be decoded
     */
    private List<Match<Entry>> matches(String path) {
        List<Match<Entry>> found = new ArrayList<>(2);
        byDecodedPath.find(PathDecoder.decode(path), found);
        byPathAsSent.find(path, found);
        return found;
    }

    /** Returns the route for the call's method that was added first, or null. */
    private static Match<Entry> first(List<Match<Entry>> matches, HttpCall call) {
        Match<Entry> first = null;
        for (Match<Entry> match : matches) {
            Entry route = match.route();
            if ((route.method().equals(ANY) || route.method().equals(call.method()))
                    && (first == null || route.order() < first.route().order())) {
                first = match;
            }
        }
        return first;
    }

    private CompletionStage<HttpReply> route(HttpCall call, String path, Filter through) {
        List<Match<Entry>> matches;
        try {
            matches = matches(path);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(
                    HttpResponses.plain(400, "400 Bad Request").withError(e.row()));
        }
        Match<Entry> found = first(matches, call);
        if (found != null) {
            return through.apply(call, found.route().template(), () -> invoke(found, call));
        }
        return CompletableFuture.completedFuture(
                !matches.isEmpty() && !path.startsWith(Router.V2_ROOT)
                        ? HttpReply.empty(405)
                        : trailingSlashRedirect(call, path)
                                .orElseGet(() -> HttpResponses.notFound(path)));
    }

    private static CompletionStage<HttpReply> invoke(Match<Entry> found, HttpCall call) {
        try {
            return found.route().endpoint().handle(call, found.variables());
        } catch (BadRequestException unparsable) {
            return CompletableFuture.completedFuture(unparsable.reply());
        }
    }

    /**
     * Returns a redirect if the path matches with its trailing slash added or removed. Applies only
     * to the v2 and resource manager APIs.
     */
    private Optional<HttpReply> trailingSlashRedirect(HttpCall call, String path) {
        if (!path.startsWith(Router.V2_ROOT) && !path.startsWith(Router.RESOURCE_ROOT)) {
            return Optional.empty();
        }
        String other = path.endsWith("/") ? path.substring(0, path.length() - 1) : path + "/";
        return Optional.ofNullable(first(matches(other), call))
                .map(found -> CleanPath.moved(call, other));
    }
}
