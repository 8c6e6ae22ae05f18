package org.pdtoolkit.net.tls;

import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.pdtoolkit.units.PemFile;

/** Runs mutual TLS handshakes in memory and on the calling thread, to test the JCA providers. */
final class TrialHandshake {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int TURNS_MAX = 200;

    private final SSLContext context;

    /** Both ends present the certificate in {@code own}, and accept it even if it has expired. */
    TrialHandshake(TlsFiles own) {
        ReloadingSslContext.Sources sources =
                new ReloadingSslContext.Sources(
                        Optional.of(own.certificate()),
                        Optional.of(own.key()),
                        Optional.empty(),
                        TlsRules.NONE,
                        true);
        context = new ReloadingSslContext(sources, PemFile::bytes).current();
    }

    /**
     * Completes a handshake in each version of TLS, or throws.
     *
     * @param nistGroups whether to exchange keys with P-256, as TiKV does, instead of X25519
     */
    void run(boolean nistGroups) throws SSLException {
        for (String protocol : TlsRules.NONE.protocols()) {
            // An engine without a peer's address resumes no session.
            SSLEngine client = context.createSSLEngine();
            client.setUseClientMode(true);
            SSLParameters parameters = client.getSSLParameters();
            parameters.setProtocols(new String[] {protocol});
            parameters.setNamedGroups(
                    nistGroups ? new String[] {"secp256r1", "secp384r1", "secp521r1"} : null);
            client.setSSLParameters(parameters);
            SSLEngine server = context.createSSLEngine();
            server.setUseClientMode(false);
            server.setNeedClientAuth(true);
            complete(client, server);
        }
    }

    static void complete(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int turn = 0; turn < TURNS_MAX; turn++) {
            boolean clientDone = step(client, toClient, toServer);
            if (step(server, toServer, toClient) && clientDone) {
                return;
            }
        }
        throw new SSLException("the trial handshake did not finish");
    }

    /** Returns whether the engine has finished its handshake. */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out)
            throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(
                        in.flip(),
                        ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
        }
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }
}
