package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.member.peer.PeerTransport.PeerTls;
import org.pdtoolkit.member.peer.PeerTransport.Timeouts;

/**
 * Tests probing a peer that listens but is too busy to complete a TLS handshake, like a JVM that
 * has just started.
 */
class SlowHandshakeTest {
    private static final int HANDSHAKE_RECORD = 22;
    private static final Timeouts PATIENCE = new Timeouts(800, 10_000, 10_000);

    private final TestPeer handler = new TestPeer(1, PATIENCE, 1L, 2L);
    private ServerSocket peer;
    private PeerTransport transport;

    @BeforeEach
    void open() throws Exception {
        peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        PeerTls tls = new PeerTls(null, null, SSLContext.getDefault().getSocketFactory());
        PeerIdentity self = new PeerIdentity(TestPeer.CLUSTER, 1);
        transport = new PeerTransport(self, handler, tls, PATIENCE, InetAddress::getAllByName);
    }

    @AfterEach
    void close() throws Exception {
        transport.close();
        handler.close();
        peer.close();
    }

    private void probe() {
        URI url = URI.create("https://127.0.0.1:" + peer.getLocalPort());
        assertThrows(SocketTimeoutException.class, () -> transport.probe(url, 2, 50));
    }

    @Test
    void aProbeWaitsAsLongAsAHandshakeMayTake() {
        long start = System.nanoTime();
        probe();

        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        assertTrue(waited >= PATIENCE.handshakeMillis(), waited + " ms");
    }

    /**
     * A probe that times out must not send a plaintext alert. A TLS 1.3 server expects ciphertext
     * after the ClientHello and would fail to decrypt it.
     */
    @Test
    void aProbeThatTimesOutSendsNoPlaintextAlert() throws Exception {
        probe();

        List<Integer> recordTypes = new ArrayList<>();
        try (Socket accepted = peer.accept()) {
            ByteBuffer sent = ByteBuffer.wrap(accepted.getInputStream().readAllBytes());
            while (sent.hasRemaining()) {
                recordTypes.add((int) sent.get());
                sent.getShort(); // skip the TLS record version
                sent.get(new byte[sent.getShort()]);
            }
        }
        assertEquals(List.of(HANDSHAKE_RECORD), recordTypes);
    }
}
