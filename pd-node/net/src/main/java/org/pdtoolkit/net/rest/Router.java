package org.pdtoolkit.net.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.Refusal;

/**
 * Finds the page of a request: an exact path, or one with placeholders for whole segments.
 *
 * <p>As in PD a trailing slash makes another path, an unknown path is 404, and a known one with
 * another method (HEAD included) is 405 with nothing else, but 404 in the second API. Which pages
 * there are, say the {@link HttpEndpoints}.
 */
public final class Router {
    /** Method of a route that takes every method. */
    public static final String ANY = "*";

    /** Prefix of PD's v2 API, which has its own rules for 404 and trailing slashes. */
    public static final String V2_ROOT = "/pd/api/v2";

    /** Prefix of the resource manager's API, which is routed like the v2 API. */
    public static final String RESOURCE_ROOT = "/resource-manager/";

    /** Begins a placeholder that keeps the segment as it was sent: slashes may be encoded in it. */
    private static final String AS_SENT = "{%";

    private record Route(String method, List<String> segments, HttpEndpoint page) {
        boolean asSent() {
            return segments.get(segments.size() - 1).startsWith(AS_SENT);
        }
    }

    /** Stands before all pages, and may answer in their place. */
    public interface Gate {
        /**
         * @param route path of the page, with its placeholders
         * @param page answers if it is asked
         */
        CompletionStage<HttpReply> answer(
                HttpCall call, String route, Supplier<CompletionStage<HttpReply>> page);
    }

    private static final Gate OPEN = (call, route, page) -> page.get();

    private final List<Route> routes = new ArrayList<>();
    private Gate gate = OPEN;

    /**
     * Adds a route.
     *
     * @param template segments divided by slashes; {@code {…}} stands for any one segment, and
     *     {@code {%…}} at the end for one that the page itself decodes
     */
    public Router add(String method, String template, HttpEndpoint page) {
        routes.add(new Route(method, List.of(template.split("/", -1)), page));
        return this;
    }

    public Router behind(Gate wanted) {
        gate = wanted;
        return this;
    }

    /**
     * @param path as it was sent; all but a few pages are looked up by what it is decoded to
     */
    public CompletionStage<HttpReply> answer(HttpCall call, String path) {
        return answer(call, path, gate);
    }

    /** Gets a page for the node's own use while it answers {@code cause}; the gate is not asked. */
    public CompletionStage<HttpReply> read(HttpCall cause, String target) {
        HttpCall call =
                new HttpCall("GET", target, List.of(), new byte[0], cause.client(), cause.gone());
        return answer(call, call.rawPath(), OPEN);
    }

    /** Method and path of every route, with a blank between them. */
    public List<String> routes() {
        return routes.stream()
                .map(route -> route.method() + " " + String.join("/", route.segments()))
                .toList();
    }

    private CompletionStage<HttpReply> answer(HttpCall call, String path, Gate through) {
        List<String> sent = List.of(path.split("/", -1));
        List<String> decoded;
        try {
            decoded = List.of(PathText.decoded(path).split("/", -1));
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(Replies.plain(400, "400 Bad Request"));
        }
        boolean known = false;
        for (Route route : routes) {
            Optional<List<String>> variables =
                    match(route.segments(), route.asSent() ? sent : decoded);
            if (variables.isEmpty()) {
                continue;
            }
            if (takes(route, call)) {
                return through.answer(
                        call,
                        String.join("/", route.segments()),
                        () -> route.page().answer(call, variables.get()));
            }
            known = true;
        }
        return CompletableFuture.completedFuture(
                known && !path.startsWith(Router.V2_ROOT)
                        ? HttpReply.empty(405)
                        : elsewhere(call, path, decoded).orElseGet(() -> Replies.notFound(path)));
    }

    private static boolean takes(Route route, HttpCall call) {
        return route.method().equals(ANY) || route.method().equals(call.method());
    }

    /** The second API knows its paths with another end, too: it sends clients to the right one. */
    private Optional<HttpReply> elsewhere(HttpCall call, String path, List<String> segments) {
        if (!path.startsWith(Router.V2_ROOT) && !path.startsWith(Router.RESOURCE_ROOT)) {
            return Optional.empty();
        }
        boolean slash = path.endsWith("/");
        List<String> other = new ArrayList<>(segments);
        if (slash) {
            other.remove(other.size() - 1);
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
