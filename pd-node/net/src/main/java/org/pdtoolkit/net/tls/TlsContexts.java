package org.pdtoolkit.net.tls;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Every TLS context of this node. All follow their files: a renewed certificate counts for the next
 * handshake.
 *
 * <p>Each method throws {@link TlsFileException} when a file is unusable. Thread: any; reads files.
 */
public final class TlsContexts {
    private TlsContexts() {}

    /** Finds what the others would throw, without a port or a call. */
    public static void check(TlsFiles files) {
        naming(files, () -> new RenewedContext(sources(files), PemFile::bytes));
    }

    public static boolean canUse(TlsFiles files) {
        try {
            check(files);
            return true;
        } catch (TlsFileException e) {
            return false;
        }
    }

    /**
     * Of the client port.
     *
     * @param protocols that it offers, the preferred one first
     */
    public static SslContext clientPort(TlsFiles files, String... protocols) {
        return server(files, alpn(protocols));
    }

    /** Of the peer port. */
    public static SslContext peerPort(TlsFiles files) {
        return server(files, ApplicationProtocolConfig.DISABLED);
    }

    /** Towards peer ports. */
    public static SslContext toPeers(TlsFiles files) {
        return new JdkSslContext(
                calling(files),
                true,
                files.rules().suites(),
                IdentityCipherSuiteFilter.INSTANCE,
                ApplicationProtocolConfig.DISABLED,
                ClientAuth.NONE,
                files.rules().protocolNames(),
                false);
    }

    /** For HTTP clients and blocking sockets of the JDK. */
    public static SSLContext calling(TlsFiles files) {
        return new LiveContext(follow(files)::current, true, files.rules());
    }

    /** For gRPC towards members; without files it trusts the machine's authorities. */
    public static SslContext grpc(Optional<TlsFiles> files) {
        return grpc(
                files.map(TlsFiles::certificate),
                files.map(TlsFiles::key),
                files.flatMap(TlsFiles::authority),
                files.map(TlsFiles::rules).orElse(TlsRules.NONE),
                false);
    }

    /**
     * For gRPC towards any server.
     *
     * @param certificate present if and only if key is
     * @param trustsAnybody for tests only
     */
    public static SslContext grpc(
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<Path> authority,
            boolean trustsAnybody) {
        return grpc(certificate, key, authority, TlsRules.NONE, trustsAnybody);
    }

    private static SslContext grpc(
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<Path> authority,
            TlsRules rules,
            boolean trustsAnybody) {
        RenewedContext context =
                RenewedContext.of(
                        new RenewedContext.Sources(
                                certificate, key, authority, rules, trustsAnybody));
        List<String> suites = rules.suites();
        return new JdkSslContext(
                new LiveContext(context::current, true, rules),
                true,
                suites == null ? Http2SecurityUtil.CIPHERS : suites,
                SupportedCipherSuiteFilter.INSTANCE,
                alpn(ApplicationProtocolNames.HTTP_2),
                ClientAuth.NONE,
                rules.protocolNames(),
                false);
    }

    private static SslContext server(TlsFiles files, ApplicationProtocolConfig alpn) {
        return new JdkSslContext(
                new LiveContext(follow(files)::current, false, files.rules()),
                false,
                files.rules().suites(),
                IdentityCipherSuiteFilter.INSTANCE,
                alpn,
                files.authority().isPresent() ? ClientAuth.REQUIRE : ClientAuth.NONE,
                files.rules().protocolNames(),
                false);
    }

    private static RenewedContext follow(TlsFiles files) {
        return naming(files, () -> RenewedContext.of(sources(files)));
    }

    private static RenewedContext.Sources sources(TlsFiles files) {
        return new RenewedContext.Sources(
                Optional.of(files.certificate()),
                Optional.of(files.key()),
                files.authority(),
                files.rules(),
                false);
    }

    /** Says of a failure which files it is about: one of them may fail because of another. */
    private static RenewedContext naming(TlsFiles files, Supplier<RenewedContext> context) {
        try {
            return context.get();
        } catch (TlsFileException e) {
            throw new TlsFileException("cannot use " + files + ": " + e.getMessage(), e);
        }
    }

    private static ApplicationProtocolConfig alpn(String... protocols) {
        return new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                protocols);
    }
}
