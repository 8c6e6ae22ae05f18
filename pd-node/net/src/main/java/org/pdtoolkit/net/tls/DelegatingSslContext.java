package org.pdtoolkit.net.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.pdtoolkit.units.DnsNames;

/**
 * An {@link SSLContext} that delegates each handshake to the current context, so that long-lived
 * users pick up renewed certificates. Outgoing connections verify the server's host name.
 */
final class DelegatingSslContext extends SSLContext {
    /**
     * Creates a delegating context. {@code calls} is true if it is used for outgoing connections.
     */
    DelegatingSslContext(Supplier<SSLContext> current, boolean calls, TlsRules rules) {
        super(
                new Spi(current, calls, rules),
                current.get().getProvider(),
                current.get().getProtocol());
    }

    /**
     * Returns the name that the certificate must have. gRPC appends the port to a host that {@code
     * URI} rejects.
     */
    private static String certificateName(String host) {
        return host == null
                ? null
                : DnsNames.withoutFinalDot(host.replaceFirst("^([^:]+):\\d+$", "$1"));
    }

    private static final class Spi extends SSLContextSpi {
        private final Supplier<SSLContext> current;
        private final boolean calls;
        private final TlsRules rules;

        Spi(Supplier<SSLContext> current, boolean calls, TlsRules rules) {
            this.current = current;
            this.calls = calls;
            this.rules = rules;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException(
                    "this SSLContext is loaded from TLS files and cannot be initialized again");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return current.get().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            SSLEngine engine = current.get().createSSLEngine(certificateName(host), port);
            if (calls) {
                engine.setSSLParameters(checkingHost(applyRules(engine.getSSLParameters(), rules)));
            }
            return engine;
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return new Sockets(current, rules);
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return current.get().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return current.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return current.get().getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return applyRules(current.get().getDefaultSSLParameters(), rules);
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return current.get().getSupportedSSLParameters();
        }
    }

    private static SSLParameters applyRules(SSLParameters parameters, TlsRules rules) {
        parameters.setProtocols(rules.protocolNames());
        if (rules.suites() != null) {
            parameters.setCipherSuites(rules.suites().toArray(String[]::new));
        }
        return parameters;
    }

    private static SSLParameters checkingHost(SSLParameters parameters) {
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return parameters;
    }

    private static final class Sockets extends SSLSocketFactory {
        private final Supplier<SSLContext> current;
        private final TlsRules rules;

        Sockets(Supplier<SSLContext> current, TlsRules rules) {
            this.current = current;
            this.rules = rules;
        }

        private SSLSocketFactory factory() {
            return current.get().getSocketFactory();
        }

        private Socket checking(Socket socket) {
            SSLSocket secure = (SSLSocket) socket;
            secure.setSSLParameters(checkingHost(applyRules(secure.getSSLParameters(), rules)));
            return secure;
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return factory().getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return factory().getSupportedCipherSuites();
        }

        @Override
        public Socket createSocket() throws IOException {
            return checking(factory().createSocket());
        }

        @Override
        public Socket createSocket(Socket below, String host, int port, boolean closesBelow)
                throws IOException {
            return checking(
                    factory().createSocket(below, certificateName(host), port, closesBelow));
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return checking(factory().createSocket(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress from, int fromPort)
                throws IOException {
            return checking(factory().createSocket(host, port, from, fromPort));
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return checking(factory().createSocket(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
                throws IOException {
            return checking(factory().createSocket(host, port, from, fromPort));
        }
    }
}
