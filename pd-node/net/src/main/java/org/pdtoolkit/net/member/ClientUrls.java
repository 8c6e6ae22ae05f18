package org.pdtoolkit.net.member;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Orders the URLs at which to call a member's client port.
 *
 * <p>A member that requires client certificates refuses plaintext from other hosts, also at its
 * http URLs, and accepts TLS there instead. The member list does not show which members do.
 */
final class ClientUrls {
    private ClientUrls() {}

    /**
     * Returns the URLs to try, in order. A caller without a CA keeps the advertised order.
     * Otherwise https URLs come first, and each http URL is followed by its address with TLS.
     * Loopback URLs get neither treatment, because they accept plaintext.
     */
    static List<String> inCallOrder(List<String> advertised, Optional<TlsFiles> tls) {
        if (!hasAuthority(tls)) {
            return advertised;
        }
        Set<String> ordered = new LinkedHashSet<>();
        advertised.stream().filter(url -> isPreferred(url, tls)).forEach(ordered::add);
        for (String url : advertised) {
            ordered.add(url);
            remote(url)
                    .filter(parsed -> parsed.scheme().equals("http"))
                    .ifPresent(parsed -> ordered.add("https" + url.substring(url.indexOf(':'))));
        }
        return List.copyOf(ordered);
    }

    /** Returns whether {@link #inCallOrder} puts a URL first. */
    static boolean isPreferred(String url, Optional<TlsFiles> tls) {
        return hasAuthority(tls) && remote(url).filter(MemberUrl::isSecure).isPresent();
    }

    /** Returns whether the caller has a CA, which suggests that members require certificates. */
    private static boolean hasAuthority(Optional<TlsFiles> tls) {
        return tls.flatMap(TlsFiles::authority).isPresent();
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
