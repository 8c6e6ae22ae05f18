package org.pdtoolkit.net.rest;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.RequestErrors;

/**
 * The CORS origins and the host allowlist of a port.
 *
 * @param origins origins that may read responses from a browser; {@code *} allows all
 * @param hosts allowed values of the Host header; {@code *} allows all. The list prevents DNS
 *     rebinding attacks and is not checked with TLS, which already verifies the host name
 * @param tls whether the port uses TLS
 */
public record AccessRules(Set<String> origins, Set<String> hosts, boolean tls) {
    private static final String ALL = "*";

    public AccessRules {
        origins = Set.copyOf(origins);
        hosts = Set.copyOf(hosts);
    }

    /** Returns the default rules, which allow all origins and hosts. */
    public static AccessRules open() {
        return new AccessRules(Set.of(ALL), Set.of(ALL), false);
    }

    public Optional<HttpReply> checkHost(HttpCall call) {
        if (tls || hosts.contains(ALL)) {
            return Optional.empty();
        }
        String host = hostName(call.field("Host").orElse(""));
        if (hosts.contains(host)) {
            return Optional.empty();
        }
        ErrorCatalogue row = ErrorCatalogue.HOST_NOT_ALLOWED;
        return Optional.of(
                HttpResponses.plain(row.httpStatus(), row.text(host) + "\n").withError(row));
    }

    /**
     * Refuses a WebSocket for a page from another origin, unless {@code origins} names it. A
     * browser opens one without a CORS check, and presents its client certificate, so {@code *} is
     * not enough.
     */
    Optional<HttpReply> checkWebSocketOrigin(HttpCall call) {
        String host = call.field("Host").orElse("");
        ErrorRow row = RequestErrors.WEBSOCKET_ORIGIN;
        return call.field("Origin")
                .filter(origin -> origin.equals(ALL) || !origins.contains(origin))
                .filter(origin -> !origin.replaceFirst("^https?://", "").equalsIgnoreCase(host))
                .map(
                        origin ->
                                HttpResponses.plain(row.httpStatus(), row.text(origin) + "\n")
                                        .withError(row));
    }

    /** Strips the port, and the brackets of an IPv6 address. */
    private static String hostName(String host) {
        int end = host.startsWith("[") ? host.indexOf(']') : host.indexOf(':');
        int begin = host.startsWith("[") ? 1 : 0;
        return end < 0 ? host : host.substring(begin, end);
    }

    /** Adds the CORS headers to a response if the request's origin is allowed. */
    public HttpReply withCorsHeaders(HttpCall call, HttpReply reply) {
        String allowed = ALL;
        if (!origins.contains(ALL)) {
            allowed = call.field("Origin").filter(origins::contains).orElse("");
        }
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
