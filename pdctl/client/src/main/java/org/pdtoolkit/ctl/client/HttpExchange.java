package org.pdtoolkit.ctl.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;

/**
 * A minimal HTTP/1.1 client. The JDK's clients load too slowly: {@code HttpURLConnection} doubles
 * the run time of a short command, and {@code HttpClient} takes half a second.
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
        byte[] rest = headersAndBody(request);
        long deadline = System.nanoTime() + nanosMax;
        Dialer.Link link = dial.openHttp(endpoint, deadline);
        try (Socket socket = link.socket()) {
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            message.writeBytes(
                    link.requestStart(request.method(), path).getBytes(StandardCharsets.UTF_8));
            message.writeBytes(rest);
            message.writeTo(socket.getOutputStream());
            HttpResponseStream answer = new HttpResponseStream(socket, deadline);
            int status = answer.status();
            if (status == PROXY_LOGIN_REQUIRED && link.proxy() != null) {
                throw new Dialer.NotSentException(
                        new IOException(link.proxy() + ": a valid login is required"));
            }
            if (reader != null && status < 300) {
                reader.read(answer);
                return new Response(endpoint, status, "", ErrorDetails.NONE);
            }
            // A caller that streams has its own bound on memory, which an error must not exceed.
            String body =
                    reader == null
                            ? text(answer)
                            : new String(
                                    answer.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8);
            return new Response(endpoint, status, body, answer.error());
        } catch (SSLException e) {
            throw dial.explain(endpoint, e);
        }
    }

    private byte[] headersAndBody(Request request) {
        String body = request.body() == null ? "" : request.body();
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        StringBuilder head = new StringBuilder();
        head.append("Connection: close\r\nAccept: */*\r\nUser-Agent: pdctl\r\n");
        head.append("X-Caller-ID: pdctl\r\n");
        String authorization = credentials.authorization();
        if (!authorization.isEmpty()) {
            head.append("Authorization: ").append(authorization).append("\r\n");
        }
        if (!request.isRead()) {
            // Send the user name, so that PD can record it in its audit log.
            String user =
                    URLEncoder.encode(System.getProperty("user.name"), StandardCharsets.UTF_8);
            head.append("X-Caller-User: ").append(user).append("\r\n");
        }
        if (request.body() != null && !request.headers().containsKey("Content-Type")) {
            head.append("Content-Type: application/json\r\n");
        }
        if (request.body() != null || !request.isRead()) {
            head.append("Content-Length: ").append(bytes.length).append("\r\n");
        }
        for (String name : request.headers().keySet()) {
            head.append(name).append(": ").append(request.headers().get(name)).append("\r\n");
        }
        ByteArrayOutputStream message = new ByteArrayOutputStream(head.length() + bytes.length);
        message.writeBytes(head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8));
        message.writeBytes(bytes);
        return message.toByteArray();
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

    private static String text(InputStream in) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        for (int n = in.read(buffer, 0, buffer.length);
                n >= 0;
                n = in.read(buffer, 0, buffer.length)) {
            body.write(buffer, 0, n);
            if (body.size() > BODY_BYTES_MAX) {
                throw new IOException("the response is larger than 256 MiB");
            }
        }
        return body.toString(StandardCharsets.UTF_8);
    }
}
