package org.pdtoolkit.net.port;

import java.util.List;
import java.util.stream.Stream;
import org.apache.hc.core5.http.HttpResponse;

/** An HTTP header. Names are case-insensitive. */
public record HttpField(String name, String value) {
    /** Returns the headers of another server's response. */
    public static List<HttpField> of(HttpResponse response) {
        return Stream.of(response.getHeaders())
                .map(header -> new HttpField(header.getName(), header.getValue()))
                .toList();
    }
}
