package org.pdtoolkit.server.proxy;

import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;

/** The responses that the proxy generates itself. */
final class ProxyReplies {
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";

    private ProxyReplies() {}

    static HttpReply noEndpoint() {
        return message(ErrorCatalogue.PROXY_NO_ENDPOINT);
    }

    /**
     * Returns the error for a request to which no member responded.
     *
     * @param tried the number of members tried
     */
    static HttpReply noResponse(int tried) {
        return message(ErrorCatalogue.PROXY_NO_ANSWER, tried);
    }

    /**
     * Returns the response to a write on a read-only proxy: a status without a body, as in etcd.
     */
    static HttpReply readOnly() {
        return HttpReply.empty(ErrorCatalogue.PROXY_READ_ONLY.httpStatus())
                .withError(ErrorCatalogue.PROXY_READ_ONLY);
    }

    static HttpReply badRequest() {
        return text(400, "400 Bad Request");
    }

    static HttpReply text(int status, String text) {
        return HttpReply.of(status, TEXT, text);
    }

    private static HttpReply message(ErrorCatalogue row, Object... arguments) {
        return HttpReply.of(row.httpStatus(), JSON, "{\"message\":\"" + row.text(arguments) + "\"}")
                .withError(row);
    }
}
