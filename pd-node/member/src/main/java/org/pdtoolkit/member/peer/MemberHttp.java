package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * Sends one blocking HTTP request without a body to a member. Unlike the JDK's clients, it tries
 * every address of the host.
 */
public final class MemberHttp {
    private static final int BODY_BYTES_MAX = 1 << 20;

    /** A response. The names of its headers are case-insensitive. */
    public record Reply(int status, Map<String, String> headers, byte[] body) {}

    private MemberHttp() {}

    /**
     * Sends a request and reads the response.
     *
     * @param request the method and the path, such as {@code GET /members}
     * @param tls the factory for an https URL, or {@code null} for the system's trust store
     * @param timeoutMillis the timeout for connecting, and for each read
     */
    public static Reply send(
            URI member,
            String request,
            Map<String, String> headers,
            SSLSocketFactory tls,
            int timeoutMillis)
            throws IOException {
        String origin = member.getScheme() + "://" + member.getRawAuthority();
        if (!MemberUrl.isValid(origin)) {
            throw new IOException("expected a URL with a host and a port, got " + member);
        }
        MemberUrl url = MemberUrl.of(origin);
        StringBuilder head =
                new StringBuilder(
                        request + " HTTP/1.1\r\nHost: " + member.getRawAuthority() + "\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("Content-Length: 0\r\nConnection: close\r\n\r\n");
        try (Socket plain = PeerSockets.connect(url, timeoutMillis)) {
            Socket socket = url.isSecure() ? PeerSockets.secure(plain, url, orDefault(tls)) : plain;
            socket.getOutputStream().write(head.toString().getBytes(StandardCharsets.UTF_8));
            return read(socket.getInputStream());
        }
    }

    private static SSLSocketFactory orDefault(SSLSocketFactory tls) {
        return tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls;
    }

    private static Reply read(InputStream in) throws IOException {
        EmbeddedChannel parser =
                new EmbeddedChannel(
                        new HttpResponseDecoder(), new HttpObjectAggregator(BODY_BYTES_MAX));
        try {
            byte[] bytes = new byte[8192];
            while (parser.inboundMessages().isEmpty() && parser.isOpen()) {
                int count = in.read(bytes);
                if (count < 0) {
                    parser.finish();
                } else {
                    parser.writeInbound(Unpooled.copiedBuffer(bytes, 0, count));
                }
            }
            if (!(parser.inboundMessages().peek() instanceof FullHttpResponse response)) {
                throw new IOException("connection closed without a response");
            }
            if (response.decoderResult().isFailure()) {
                throw new IOException("the response is not HTTP", response.decoderResult().cause());
            }
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            response.headers().forEach(field -> headers.put(field.getKey(), field.getValue()));
            return new Reply(
                    response.status().code(), headers, ByteBufUtil.getBytes(response.content()));
        } catch (CodecException e) {
            throw new IOException("the response is incomplete or too large", e);
        } finally {
            parser.releaseInbound();
            parser.pipeline().close();
        }
    }
}
