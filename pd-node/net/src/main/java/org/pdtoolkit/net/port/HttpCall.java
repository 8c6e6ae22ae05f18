package org.pdtoolkit.net.port;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A fully received HTTP request.
 *
 * @param method the method as sent, in upper case
 * @param target the path and query as sent, still percent-encoded
 * @param body the whole body; must not be modified
 * @param client the client's address
 * @param certificateName common name of the client certificate, or empty if there is none
 * @param disconnected completes on the event loop if the client disconnects before the response, so
 *     that the handler can cancel its work
 * @param caller the original caller, once the role check has identified it
 */
public record HttpCall(
        String method,
        String target,
        List<HttpField> fields,
        byte[] body,
        InetSocketAddress client,
        String certificateName,
        CompletionStage<Void> disconnected,
        Optional<VerifiedCaller> caller) {
    public HttpCall {
        fields = List.copyOf(fields);
    }

    /** Creates a request as it was received. */
    public HttpCall(
            String method,
            String target,
            List<HttpField> fields,
            byte[] body,
            InetSocketAddress client,
            String certificateName,
            CompletionStage<Void> gone) {
        this(method, target, fields, body, client, certificateName, gone, Optional.empty());
    }

    /** Creates a request without a client certificate. */
    public HttpCall(
            String method,
            String target,
            List<HttpField> fields,
            byte[] body,
            InetSocketAddress client,
            CompletionStage<Void> gone) {
        this(method, target, fields, body, client, "", gone);
    }

    /** Returns a copy with a different path and query. */
    public HttpCall withTarget(String other) {
        return new HttpCall(
                method, other, fields, body, client, certificateName, disconnected, caller);
    }

    /** Returns a copy with an identified caller. */
    public HttpCall withCaller(VerifiedCaller identified) {
        return new HttpCall(
                method,
                target,
                fields,
                body,
                client,
                certificateName,
                disconnected,
                Optional.of(identified));
    }

    /** Returns the path without the query, still percent-encoded. */
    public String rawPath() {
        int question = target.indexOf('?');
        return question < 0 ? target : target.substring(0, question);
    }

    /** Returns the query string, still percent-encoded, or an empty string. */
    public String rawQuery() {
        int question = target.indexOf('?');
        return question < 0 ? "" : target.substring(question + 1);
    }

    /** Returns whether the request asks for an upgrade to a WebSocket. */
    public boolean wantsWebSocket() {
        return method.equals("GET")
                && field("Upgrade").filter("websocket"::equalsIgnoreCase).isPresent();
    }

    /** Returns the first value of a header. */
    public Optional<String> field(String name) {
        for (HttpField field : fields) {
            if (field.name().equalsIgnoreCase(name)) {
                return Optional.of(field.value());
            }
        }
        return Optional.empty();
    }
}
