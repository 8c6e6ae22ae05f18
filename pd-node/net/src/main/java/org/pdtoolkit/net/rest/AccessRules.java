package org.pdtoolkit.net.rest;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.RequestErrors;

/**
 * The origins and the host allowlist of a port.
 *
 * @param origins origins whose pages may use the port from a browser; {@code *} allows all
 * @param hosts allowed values of the Host header; {@code *} allows all. The list prevents DNS
 *     rebinding attacks and is not checked with TLS, which already verifies the host name
 * @param tls whether the port uses TLS
 */
public record AccessRules(Set<String> origins, Set<String> hosts, boolean tls) {
    private static final String ALL = "*";
    private static final String ORIGIN = "Origin";

    /** The rules that allow all hosts and no origin. */
    public static final AccessRules DEFAULT = new AccessRules(Set.of(), Set.of(ALL), false);

    public AccessRules {
        origins =
                origins.stream()
                        .map(AccessRules::asBrowsersSend)
                        .collect(Collectors.toUnmodifiableSet());
        hosts = Set.copyOf(hosts);
    }

    /** Returns an origin in lower case, without a final slash or its scheme's default port. */
    private static String asBrowsersSend(String origin) {
        return origin.toLowerCase(Locale.ROOT)
                .replaceFirst("/$", "")
                .replaceFirst("^(http:.*):80$|^(https:.*):443$", "$1$2");
    }

    /** Returns these rules without the host allowlist. */
    AccessRules forAnyHost() {
        return new AccessRules(origins, Set.of(ALL), tls);
    }

    /** Refuses the request, or passes it to {@code next} and adds the CORS headers. */
    public CompletionStage<HttpReply> apply(HttpCall call, HttpHandler next) {
        Optional<HttpReply> refusal = checkHost(call).or(() -> checkOrigin(call));
        return refusal.isPresent()
                ? CompletableFuture.completedFuture(refusal.get())
                : next.handle(call).thenApply(reply -> withCorsHeaders(call, reply));
    }

    Optional<HttpReply> checkHost(HttpCall call) {
        if (tls || hosts.contains(ALL)) {
            return Optional.empty();
        }
        String host = hostName(call.field("Host").orElse(""));
        return hosts.contains(host)
                ? Optional.empty()
                : Optional.of(refusal(ErrorCatalogue.HOST_NOT_ALLOWED, host));
    }

    /**
     * Refuses the request of a foreign web page. A browser sends a simple POST or opens a WebSocket
     * without asking first, so to omit the CORS headers is not enough. The Host header does not
     * count, because a page can make its own name resolve to this node.
     */
    private Optional<HttpReply> checkOrigin(HttpCall call) {
        return call.field(ORIGIN)
                .filter(origin ->
                        !origins.contains(ALL) && !origins.contains(asBrowsersSend(origin)))
                .map(origin -> refusal(RequestErrors.FOREIGN_ORIGIN, origin));
    }

    private static HttpReply refusal(ErrorRow row, String value) {
        return HttpResponses.plain(row.httpStatus(), row.text(value) + "\n").withError(row);
    }

    /** Strips the port, and the brackets of an IPv6 address. */
    private static String hostName(String host) {
        int end = host.startsWith("[") ? host.indexOf(']') : host.indexOf(':');
        int begin = host.startsWith("[") ? 1 : 0;
        return end < 0 ? host : host.substring(begin, end);
    }

    private HttpReply withCorsHeaders(HttpCall call, HttpReply reply) {
        String allowed = origins.contains(ALL) ? ALL : call.field(ORIGIN).orElse("");
        if (allowed.isEmpty()) {
            return reply;
        }
        HttpReply answer = reply;
        for (HttpField field :
                List.of(
                        new HttpField(
                                "Access-Control-Allow-Headers",
                                "accept, content-type, authorization"),
                        new HttpField(
                                "Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"),
                        new HttpField("Access-Control-Allow-Origin", allowed))) {
            answer = answer.with(field.name(), field.value());
        }
        return answer;
    }
}
