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

    private record Entry(String method, List<String> segments, HttpEndpoint endpoint) {
        boolean asSent() {
            return segments.getLast().startsWith(AS_SENT);
        }

        String template() {
            return String.join("/", segments);
        }
    }

    /** A route whose template matches a path, and the values of its placeholders. */
    private record Match(Entry route, List<String> variables) {}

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
    private Filter gate = OPEN;
    private Guard guard = (call, next) -> next.handle(call);

    /**
     * Adds a route.
     *
     * @param template segments separated by slashes; {@code {…}} matches any one segment, and a
     *     final {@code {%…}} matches a segment that the endpoint decodes itself
     */
    public Router add(String method, String template, HttpEndpoint endpoint) {
        routes.add(new Entry(method, List.of(template.split("/", -1)), endpoint));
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
            return matches(call.rawPath()).stream()
                    .filter(found -> takes(found.route(), call))
                    .findFirst()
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
     * Returns the routes of any method that match a path, in the order in which they were added.
     *
     * @throws ApiException if the path cannot be decoded
     */
    private List<Match> matches(String path) {
        List<String> sent = List.of(path.split("/", -1));
        List<String> decoded = decoded(path);
        List<Match> found = new ArrayList<>(2);
        for (Entry route : routes) {
            match(route.segments(), route.asSent() ? sent : decoded)
                    .ifPresent(variables -> found.add(new Match(route, variables)));
        }
        return found;
    }

    private static List<String> decoded(String path) {
        return List.of(PathDecoder.decode(path).split("/", -1));
    }

    private CompletionStage<HttpReply> route(HttpCall call, String path, Filter through) {
        List<Match> matches;
        try {
            matches = matches(path);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(
                    HttpResponses.plain(400, "400 Bad Request").withError(e.row()));
        }
        for (Match found : matches) {
            Entry route = found.route();
            if (takes(route, call)) {
                return through.apply(call, route.template(), () -> invoke(found, call));
            }
        }
        return CompletableFuture.completedFuture(
                !matches.isEmpty() && !path.startsWith(Router.V2_ROOT)
                        ? HttpReply.empty(405)
                        : trailingSlashRedirect(call, path, decoded(path))
                                .orElseGet(() -> HttpResponses.notFound(path)));
    }

    private static CompletionStage<HttpReply> invoke(Match found, HttpCall call) {
        try {
            return found.route().endpoint().handle(call, found.variables());
        } catch (BadRequestException unparsable) {
            return CompletableFuture.completedFuture(unparsable.reply());
        }
    }

    private static boolean takes(Entry route, HttpCall call) {
        return route.method().equals(ANY) || route.method().equals(call.method());
    }

    /**
     * Returns a redirect if the path matches with its trailing slash added or removed. Applies only
     * to the v2 and resource manager APIs.
     */
    private Optional<HttpReply> trailingSlashRedirect(
            HttpCall call, String path, List<String> segments) {
        if (!path.startsWith(Router.V2_ROOT) && !path.startsWith(Router.RESOURCE_ROOT)) {
            return Optional.empty();
        }
        boolean slash = path.endsWith("/");
        List<String> other = new ArrayList<>(segments);
        if (slash) {
            other.removeLast();
        } else {
            other.add("");
        }
        return routes.stream()
                        .anyMatch(r -> takes(r, call) && match(r.segments(), other).isPresent())
                ? Optional.of(
                        CleanPath.moved(
                                call, slash ? path.substring(0, path.length() - 1) : path + "/"))
                : Optional.empty();
    }

    private static Optional<List<String>> match(List<String> template, List<String> segments) {
        if (template.size() != segments.size()) {
            return Optional.empty();
        }
        List<String> variables = new ArrayList<>(2);
        for (int i = 0; i < template.size(); i++) {
            if (template.get(i).startsWith("{") && !segments.get(i).isEmpty()) {
                variables.add(segments.get(i));
            } else if (!template.get(i).equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
