package org.pdtoolkit.server.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.net.port.EndToEndFields;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;

/** Which header fields travel through a proxy, and who they came for. */
final class Forwarded {
    static final String FOR = "X-Forwarded-For";

    /** Written anew by the HTTP client. */
    private static final Set<String> REQUEST_ONLY = Set.of("content-length", "expect", "host");

    /** Written anew by the port. */
    private static final Set<String> ANSWER_ONLY = Set.of("content-length", "date");

    private Forwarded() {}

    /** Fields of a request as they go onward, with the caller added to those it came for. */
    static List<HttpField> request(HttpCall call) {
        List<HttpField> fields = new ArrayList<>();
        String came = "";
        for (HttpField field : EndToEndFields.of(call.fields(), REQUEST_ONLY)) {
            if (field.name().equalsIgnoreCase(FOR)) {
                came += field.value() + ", ";
            } else {
                fields.add(field);
            }
        }
        fields.add(new HttpField(FOR, came + call.client().getAddress().getHostAddress()));
        return fields;
    }

    /** Fields of an answer as they go back. */
    static List<HttpField> answer(List<HttpField> fields) {
        return EndToEndFields.of(fields, ANSWER_ONLY);
    }
}
