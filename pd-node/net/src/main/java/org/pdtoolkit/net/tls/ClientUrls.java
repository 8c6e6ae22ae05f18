package org.pdtoolkit.net.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * Chooses the URLs at which to call another member's client port.
 *
 * <p>A member that requires client certificates refuses plaintext from other hosts, also at its
 * http URLs, and accepts TLS there instead. The member list does not show which members do.
 */
public final class ClientUrls {
    private static final int FORBIDDEN = 403;

    private ClientUrls() {}

    /**
     * Returns the URLs to try, in order. A caller without a CA keeps the advertised order.
     * Otherwise https URLs come first, and each http URL is followed by its address with TLS.
     * Loopback URLs get neither treatment: they accept plaintext, and may lead to another member.
     */
    public static List<String> inCallOrder(List<String> advertised, Optional<TlsFiles> tls) {
        if (!usesClientCertificates(tls)) {
            return advertised;
        }
        Set<String> ordered = new LinkedHashSet<>();
        advertised.stream().filter(ClientUrls::isRemoteHttps).forEach(ordered::add);
        for (String url : advertised) {
            ordered.add(url);
            withTls(url).ifPresent(ordered::add);
        }
        return List.copyOf(ordered);
    }

    /**
     * Returns the URLs for a gRPC channel: the first of {@link #inCallOrder}, and the first
     * advertised one in both forms if it may refuse plaintext. A channel keeps its connection, so
     * it must not fall back to a loopback URL while the member is down.
     */
    public static List<String> forChannel(List<String> advertised, Optional<TlsFiles> tls) {
        List<String> ordered = inCallOrder(advertised, tls);
        List<String> forms = inCallOrder(advertised.subList(0, 1), tls);
        return forms.size() == 1
                ? ordered.subList(0, 1)
                : Stream.concat(Stream.of(ordered.get(0)), forms.stream()).distinct().toList();
    }

    /** Returns whether the caller has a CA, which suggests that members require certificates. */
    public static boolean usesClientCertificates(Optional<TlsFiles> tls) {
        return tls.flatMap(TlsFiles::authority).isPresent();
    }

    /** Returns whether a URL uses https and does not name the loopback interface. */
    public static boolean isRemoteHttps(String url) {
        return remote(url).filter(MemberUrl::isSecure).isPresent();
    }

    /** Returns the https form of an http URL that may refuse plaintext, and otherwise empty. */
    public static Optional<String> withTls(String url) {
        return remote(url)
                .filter(parsed -> parsed.scheme().equals("http"))
                .map(parsed -> "https" + url.substring(url.indexOf(':')));
    }

    /**
     * Returns whether a port has refused plaintext without handling the request. Only that response
     * has no headers.
     */
    public static boolean isPlaintextRefusal(HttpResponse<?> response) {
        return response.statusCode() == FORBIDDEN && response.headers().map().isEmpty();
    }

    private static Optional<MemberUrl> remote(String url) {
        return Optional.of(url)
                .filter(MemberUrl::isValid)
                .map(MemberUrl::of)
                .filter(parsed -> !isLoopback(parsed.host()));
    }

    /** Does not resolve names, because the callers must not block. */
    private static boolean isLoopback(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }
}
