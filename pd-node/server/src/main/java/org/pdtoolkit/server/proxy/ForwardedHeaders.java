package org.pdtoolkit.server.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.net.port.EndToEndHeaders;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;

/** Selects the headers that the proxy forwards, and maintains {@code X-Forwarded-For}. */
final class ForwardedHeaders {
    static final String FOR = "X-Forwarded-For";

    /** Request headers that the HTTP client or this class sets. */
    private static final Set<String> REQUEST_ONLY =
            Set.of("content-length", "expect", "host", ForwardedChain.HEADER);

    /** Response headers that the client port sets itself. */
    private static final Set<String> RESPONSE_ONLY = Set.of("content-length", "date");

    private ForwardedHeaders() {}

    /**
     * Returns the request headers to forward, with the client's address appended to {@code
     * X-Forwarded-For} and its connection to the {@link ForwardedChain}.
     */
    static List<HttpField> request(HttpCall call) {
        List<HttpField> fields = new ArrayList<>();
        String came = "";
        for (HttpField field : EndToEndHeaders.of(call.fields(), REQUEST_ONLY)) {
            if (field.name().equalsIgnoreCase(FOR)) {
                came += field.value() + ", ";
            } else {
                fields.add(field);
            }
        }
        fields.add(new HttpField(FOR, came + call.client().getAddress().getHostAddress()));
        fields.add(new HttpField(ForwardedChain.HEADER, ForwardedChain.of(call).headerValue()));
        return fields;
    }

    /** Returns the response headers to send back to the client. */
    static List<HttpField> response(List<HttpField> fields) {
        return EndToEndHeaders.of(fields, RESPONSE_ONLY);
    }
}
