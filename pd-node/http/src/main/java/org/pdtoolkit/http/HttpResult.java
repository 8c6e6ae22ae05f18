package org.pdtoolkit.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpResponse;

/** A response with its whole body. */
public record HttpResult(HttpResponse head, byte[] body) {
    /** Reads the body, whatever its size. */
    public static HttpResult read(ClassicHttpResponse response) throws IOException {
        return read(response, Integer.MAX_VALUE - 1);
    }

    /** Reads the body, and fails as soon as it exceeds the limit. */
    public static HttpResult read(ClassicHttpResponse response, int bytesMax) throws IOException {
        HttpEntity entity = response.getEntity();
        byte[] body = entity == null ? new byte[0] : entity.getContent().readNBytes(bytesMax + 1);
        if (body.length > bytesMax) {
            throw new IOException("the response is larger than " + bytesMax + " bytes");
        }
        return new HttpResult(response, body);
    }

    public int status() {
        return head.getCode();
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(head.getFirstHeader(name)).map(Header::getValue);
    }

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }
}
