package org.pdtoolkit.net.port;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Header fields that one who passes a message on may pass on too. Source: RFC 9110, 7.6.1. */
public final class EndToEndFields {
    /** Fields of one connection. */
    private static final Set<String> HOP_BY_HOP =
            Set.of(
                    "connection",
                    "http2-settings",
                    "keep-alive",
                    "proxy-authenticate",
                    "proxy-authorization",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "trailers",
                    "transfer-encoding",
                    "upgrade");

    private EndToEndFields() {}

    /**
     * Those of a message, in their order, without what belongs to its connection.
     *
     * @param anew names in lower case of fields that are written anew
     */
    public static List<HttpField> of(List<HttpField> fields, Set<String> anew) {
        Set<String> dropped = new HashSet<>(HOP_BY_HOP);
        dropped.addAll(anew);
        for (HttpField field : fields) {
            if (field.name().equalsIgnoreCase("connection")) {
                for (String named : field.value().split(",")) {
                    dropped.add(named.trim().toLowerCase(Locale.ROOT));
                }
            }
        }
        return fields.stream()
                .filter(field -> !dropped.contains(field.name().toLowerCase(Locale.ROOT)))
                .toList();
    }
}
