package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;

/**
 * Sends pdctl's HTTP/1.1 requests. The JDK's clients load too slowly: {@code HttpURLConnection}
 * doubles the run time of a short command, and {@code HttpClient} takes half a second.
 *
 * <p>Each request uses a new connection. Connections are not pooled, because if a stale pooled
 * connection failed, pdctl could not tell whether a write request had reached PD.
 */
final class HttpExchange {
    private static final int BODY_BYTES_MAX = 256 << 20;
    private static final int PROXY_LOGIN_REQUIRED = 407;

    private static final int ERROR_BYTES_MAX = 1 << 20;

    private final Dialer dial;
    private final Credentials credentials;

    HttpExchange(Connection connection) {
        this(connection, new Dialer(connection));
    }

    HttpExchange(Connection connection, Dialer dial) {
        this.dial = dial;
        this.credentials = connection.credentials();
    }

    /**
     * Sends a request and reads the response.
     *
     * @param reader streams the body of a successful response; {@code null} to return the body as a
     *     string
     * @param nanosMax the timeout in nanoseconds
     */
    Response run(Endpoint endpoint, Request request, BodyReader reader, long nanosMax)
            throws IOException {
        String path = encoded(request.path());
        String authorization = credentials.authorization();
        long deadline = System.nanoTime() + nanosMax;
        Dialer.Link link = dial.openHttp(endpoint, deadline);
        try (Socket socket = link.socket()) {
            ClassicHttpRequest message = link.request(request.method(), path);
            addHeadersAndBody(message, request, authorization);
            HttpCall answer = new HttpCall(socket, message, deadline);
            int status = answer.status();
            if (status == PROXY_LOGIN_REQUIRED && link.proxy() != null) {
                throw new Dialer.NotSentException(
                        new IOException(link.proxy() + ": a valid login is required"));
            }
            if (reader != null && status < 300) {
                reader.read(answer.body());
                return new Response(endpoint, status, "", ErrorDetails.NONE);
            }
            // A caller that streams has its own bound on memory, which an error must not exceed.
            byte[] body =
                    answer.body().readNBytes(reader == null ? BODY_BYTES_MAX + 1 : ERROR_BYTES_MAX);
            if (body.length > BODY_BYTES_MAX) {
                throw new IOException("the response is larger than 256 MiB");
            }
            return new Response(
                    endpoint, status, new String(body, StandardCharsets.UTF_8), answer.error());
        } catch (SSLException e) {
            throw dial.explain(endpoint, e);
        }
    }

    private static void addHeadersAndBody(
            ClassicHttpRequest message, Request request, String authorization) {
        message.addHeader("Accept", "*/*");
        message.addHeader("X-Caller-ID", "pdctl");
        if (!authorization.isEmpty()) {
            message.addHeader("Authorization", authorization);
        }
        if (!request.isRead()) {
            // Send the user name, so that PD can record it in its audit log.
            message.addHeader(
                    "X-Caller-User",
                    URLEncoder.encode(System.getProperty("user.name"), StandardCharsets.UTF_8));
        }
        if (request.body() != null) {
            byte[] body = request.body().getBytes(StandardCharsets.UTF_8);
            message.addHeader("Content-Type", "application/json");
            message.addHeader("Content-Length", body.length);
            message.setEntity(new ByteArrayEntity(body, null));
        } else if (!request.isRead()) {
            message.addHeader("Content-Length", 0);
        }
        request.headers().forEach(message::setHeader);
    }

    /** Rejects a path with a space or control character, which would corrupt the request line. */
    private static String encoded(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) <= ' ') {
                throw new IllegalArgumentException(
                        "the request path is not percent-encoded: " + path);
            }
        }
        return path;
    }
}
