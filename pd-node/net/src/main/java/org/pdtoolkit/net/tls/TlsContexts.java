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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/**
 * Creates all TLS contexts of the node. Each context reloads its files, so a renewed certificate
 * applies to later handshakes without a restart.
 *
 * <p>The methods read files and throw {@link TlsFileException} if one is invalid. Thread-safe.
 */
public final class TlsContexts {
    private TlsContexts() {}

    /** Validates the files without opening a port or a connection. */
    public static void check(TlsFiles files) {
        withFileNames(files, () -> new ReloadingSslContext(sources(files), PemFile::bytes));
    }

    /**
     * Makes the contexts that use these files load them now, so that every later handshake sees the
     * current files. Nothing is loaded if any of the files in use is refused.
     *
     * @param dryRun whether to only validate and compare the files
     * @return whether a file has changed since the start or the previous reload
     */
    public static boolean reload(List<TlsFiles> all, boolean dryRun) {
        List<ReloadingSslContext> contexts = new ArrayList<>();
        for (TlsFiles files : all) {
            Optional<ReloadingSslContext> context = ReloadingSslContext.inUse(sources(files));
            if (context.isPresent()) {
                check(files);
                context.get().reload(true);
                contexts.add(context.get());
            }
        }
        boolean changed = false;
        for (ReloadingSslContext context : contexts) {
            changed |= context.reload(dryRun);
        }
        return changed;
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
     * Returns the server context for the client port.
     *
     * @param protocols ALPN protocols in order of preference
     */
    public static SslContext clientPort(TlsFiles files, String... protocols) {
        return server(files, follow(files)::current, alpn(protocols));
    }

    /**
     * Returns the certificate of the contexts that use these files. From now on, they keep it if
     * others would reject its replacement.
     */
    public static CertificateInUse guard(TlsFiles files, OwnCertificate own) {
        ReloadingSslContext context = follow(files);
        context.expect(own);
        return new CertificateInUse(context, own);
    }

    /** Returns the record of the clients of all ports that use these files. */
    public static PresentedCertificates clients(TlsFiles files) {
        return follow(files).clients();
    }

    /** Returns the server context for the peer port. */
    public static SslContext peerPort(TlsFiles files) {
        return server(files, follow(files)::currentOfPeerPort, ApplicationProtocolConfig.DISABLED);
    }

    /** Limits the open peer port with these files to the common names; none allows any. */
    public static void limitPeerPort(TlsFiles files, List<String> names) {
        ReloadingSslContext.inUse(sources(files))
                .ifPresent(context -> context.limitPeerPort(Set.copyOf(names)));
    }

    /** Returns the client context for connections to peer ports. */
    public static SslContext toPeers(TlsFiles files) {
        return new JdkSslContext(
                jdkClient(files),
                true,
                files.rules().suites(),
                IdentityCipherSuiteFilter.INSTANCE,
                ApplicationProtocolConfig.DISABLED,
                ClientAuth.NONE,
                files.rules().protocolNames(),
                false);
    }

    /** Returns a client context for blocking sockets. */
    public static SSLContext jdkClient(TlsFiles files) {
        return new DelegatingSslContext(follow(files)::current, true, files.rules());
    }

    /** Returns an HTTP client that uses the files, or the system trust store if there are none. */
    public static HttpSender http(Optional<TlsFiles> files, Duration connectTimeout) {
        Optional<SSLContext> context = files.map(TlsContexts::jdkClient);
        return new HttpSender(
                connectTimeout,
                () -> context.map(SSLContext::getSocketFactory).orElseGet(HttpSender::systemTls));
    }

    /**
     * Returns the client context for gRPC calls to other members. Without files it uses the system
     * trust store.
     */
    public static SslContext grpc(Optional<TlsFiles> files) {
        return grpc(
                files.map(TlsFiles::certificate),
                files.map(TlsFiles::key),
                files.flatMap(TlsFiles::authority),
                files.map(TlsFiles::rules).orElse(TlsRules.NONE),
                false);
    }

    /**
     * Returns a client context for gRPC calls to any server.
     *
     * @param certificate the client certificate file; present if and only if {@code key} is
     * @param trustsAnybody disables certificate verification; for tests only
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
        ReloadingSslContext context =
                ReloadingSslContext.of(
                        new ReloadingSslContext.Sources(
                                certificate, key, authority, rules, trustsAnybody));
        List<String> suites = rules.suites();
        return new JdkSslContext(
                new DelegatingSslContext(context::current, true, rules),
                true,
                suites == null ? Http2SecurityUtil.CIPHERS : suites,
                SupportedCipherSuiteFilter.INSTANCE,
                alpn(ApplicationProtocolNames.HTTP_2),
                ClientAuth.NONE,
                rules.protocolNames(),
                false);
    }

    private static SslContext server(
            TlsFiles files, Supplier<SSLContext> current, ApplicationProtocolConfig alpn) {
        return new JdkSslContext(
                new DelegatingSslContext(current, false, files.rules()),
                false,
                files.rules().suites(),
                IdentityCipherSuiteFilter.INSTANCE,
                alpn,
                files.authority().isPresent() ? ClientAuth.REQUIRE : ClientAuth.NONE,
                files.rules().protocolNames(),
                false);
    }

    private static ReloadingSslContext follow(TlsFiles files) {
        return withFileNames(files, () -> ReloadingSslContext.of(sources(files)));
    }

    private static ReloadingSslContext.Sources sources(TlsFiles files) {
        return new ReloadingSslContext.Sources(
                Optional.of(files.certificate()),
                Optional.of(files.key()),
                files.authority(),
                files.rules(),
                false);
    }

    /**
     * Loads a context. If that fails, the error names all the files, because the cause may be a
     * mismatch between them.
     */
    private static ReloadingSslContext withFileNames(
            TlsFiles files, Supplier<ReloadingSslContext> context) {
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
