package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.peer.PeerFrame.Stream;
import org.pdtoolkit.member.peer.PeerFrame.Type;
import org.pdtoolkit.member.peer.PeerTransport.Timeouts;
import org.pdtoolkit.member.peer.TestPeer.SnapshotReport;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Tests peers that disappear without closing their connections, and return at another address or
 * URL.
 */
@Tag("slow")
class SilentPeerTest {
    private static final int SILENCE_MILLIS = 1_000;
    private static final Timeouts PATIENCE = new Timeouts(10_000, 10_000, SILENCE_MILLIS);

    private static Message heartbeat(long from, long to) {
        return Message.builder(MessageType.HEARTBEAT).from(from).to(to).term(1).build();
    }

    private static TestPeer member(long id) {
        return new TestPeer(id, PATIENCE, 1L, 2L);
    }

    /** Accepts connections, responds with the given WELCOME, and then stays silent. */
    private static final class SilentServer implements AutoCloseable {
        private final ServerSocket server;
        private final List<Socket> accepted = new ArrayList<>();

        SilentServer() throws IOException {
            server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        }

        URI url() {
            return URI.create("http://127.0.0.1:" + server.getLocalPort());
        }

        void greet() throws IOException {
            Socket socket = server.accept();
            accepted.add(socket);
            socket.getOutputStream().write(RawPeer.welcome());
        }

        @Override
        public void close() throws IOException {
            for (Socket socket : accepted) {
                socket.close();
            }
            server.close();
        }
    }

    @Test
    void aPeerThatSaysNothingIsLostAndDialledAgain() throws Exception {
        try (SilentServer silent = new SilentServer();
                TestPeer one = member(1)) {
            one.transport.setPeers(Map.of(2L, List.of(silent.url())));
            for (int stream = 0; stream < 2; stream++) {
                silent.greet();
            }
            assertEquals(2, TestPeer.next(one.unreachable));
            assertEquals(2, TestPeer.next(one.unreachable));
            assertEquals(0, one.transport.peersUp());
            silent.greet();
        }
    }

    @Test
    void aCallerThatFallsSilentIsHungUpOn() throws Exception {
        try (TestPeer one = member(1);
                RawPeer caller = new RawPeer(one.address())) {
            caller.hello(Stream.CONTROL, 2, 1).queue(Type.ALIVE).flush();
            caller.expect(Type.WELCOME).expect(Type.ALIVE);
            caller.untilClosed();
        }
    }

    @Test
    void anIdleStreamStaysUp() throws Exception {
        try (TestPeer one = member(1);
                TestPeer two = member(2)) {
            one.connect(two);
            one.sendUntilReceived(heartbeat(1, 2), two);
            assertEquals(null, one.unreachable.poll(4 * SILENCE_MILLIS, TimeUnit.MILLISECONDS));
            assertTrue(one.transport.connectedMillis(2) >= 3 * SILENCE_MILLIS);
        }
    }

    @Test
    void everyAddressOfANameIsTried() throws Exception {
        InetAddress[] addresses = {
            InetAddress.getByName("127.0.0.3"),
            InetAddress.getByName("127.0.0.2"),
            InetAddress.getByName("127.0.0.1")
        };
        try (TestPeer one = member(1);
                TestPeer two = member(2)) {
            int port = two.address().getPort();
            one.names.put("two.invalid", addresses);
            one.transport.setPeers(Map.of(2L, List.of(URI.create("http://two.invalid:" + port))));
            one.sendUntilReceived(heartbeat(1, 2), two);
            try (Socket blocking = PeerSockets.connect(addresses, port, Await.MILLIS)) {
                assertEquals(addresses[2], blocking.getInetAddress());
            }
        }
    }

    @Test
    void aPeerIsFoundUnderItsNewAddress() throws Exception {
        String name = "moving.invalid";
        try (TestPeer one = member(1)) {
            one.names.put(name, InetAddress.getAllByName("127.0.0.1"));
            int port;
            try (TestPeer before = member(2)) {
                port = before.address().getPort();
                URI url = URI.create("http://" + name + ":" + port);
                one.transport.setPeers(Map.of(2L, List.of(url)));
                one.sendUntilReceived(heartbeat(1, 2), before);
            }
            one.names.put(name, InetAddress.getAllByName("127.0.0.2"));
            InetSocketAddress address = new InetSocketAddress("127.0.0.2", port);
            try (TestPeer after = new TestPeer(2, PATIENCE, address, 1L, 2L)) {
                one.sendUntilReceived(heartbeat(1, 2), after);
            }
        }
    }

    /**
     * A DNS server that was unreachable together with the peer may respond late. The last known
     * address must be used in the meantime.
     */
    @Test
    void theOldAddressServesWhileTheNameServerIsSilent() throws Exception {
        CompletableFuture<InetAddress> silence = new CompletableFuture<>();
        NameLookup.HostResolver names =
                new NameLookup.HostResolver() {
                    private boolean asked;

                    @Override
                    public synchronized InetAddress[] addresses(String host) {
                        if (asked) {
                            silence.join();
                        }
                        asked = true;
                        return new InetAddress[] {InetAddress.getLoopbackAddress()};
                    }
                };
        try (TestPeer two = member(2);
                TestPeer listener = member(1);
                PeerTransport one =
                        new PeerTransport(
                                new PeerIdentity(TestPeer.CLUSTER, 1),
                                listener,
                                null,
                                PATIENCE,
                                names)) {
            URI url = URI.create("http://two.invalid:" + two.address().getPort());
            one.setPeers(Map.of(2L, List.of(url)));
            Await.until("a connection", () -> one.peersUp() > 0 && two.messages.isEmpty());
            two.removed.add(1L);
            two.connect();
            TestPeer.next(listener.unreachable);
            two.removed.clear();
            Await.until("a new connection", () -> one.peersUp() > 0);
        } finally {
            silence.complete(null);
        }
    }

    @Test
    void aSnapshotTakesAnyUrlOfItsReceiver() throws Exception {
        try (TestPeer one = member(1);
                TestPeer two = member(2)) {
            URI nobody = URI.create("http://127.0.0.1:" + Ports.free(1));
            one.transport.setPeers(Map.of(2L, List.of(nobody, two.url())));
            one.send(
                    Message.builder(MessageType.SNAP)
                            .from(1)
                            .to(2)
                            .term(5)
                            .snapshot(TestPeer.SNAPSHOT)
                            .build());
            assertEquals(new SnapshotReport(2, true), TestPeer.next(one.reports));
        }
    }

    /**
     * The peer's certificate is valid only for 127.0.0.1, so host name verification must fail for
     * the other address.
     */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.2"})
    void aSnapshotGoesOnlyToThePeerThatTheCertificateNames(String host) throws Exception {
        X509Bundle peer =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=peer")
                        .addSanIpAddress("127.0.0.1")
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                peer.toKeyManagerFactory().getKeyManagers(),
                peer.toTrustManagerFactory().getTrustManagers(),
                null);
        InetAddress address = InetAddress.getByName(host);
        try (ServerSocket server = tls.getServerSocketFactory().createServerSocket(0, 1, address)) {
            CompletableFuture<Boolean> greeted =
                    CompletableFuture.supplyAsync(() -> answerOnce(server));
            URI url = URI.create("https://" + host + ":" + server.getLocalPort());
            Hello hello = new Hello(Stream.SNAPSHOT, TestPeer.CLUSTER, 0, 1, 2, 100, List.of());
            try (PeerCall call = PeerCall.connect(url, tls.getSocketFactory(), 10_000)) {
                if (host.equals("127.0.0.1")) {
                    call.sendHello(hello);
                } else {
                    SSLException refused =
                            assertThrows(SSLException.class, () -> call.sendHello(hello));
                    assertTrue(refused.getMessage().contains(host), refused.getMessage());
                }
            }
            assertEquals(host.equals("127.0.0.1"), greeted.join());
        }
    }

    /**
     * Accepts one connection and returns whether a HELLO arrived. If the client rejects the
     * certificate, the server sees a TLS alert or a broken pipe instead.
     */
    private static boolean answerOnce(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.getInputStream().readNBytes(PeerFrame.PREFACE.length);
            socket.getOutputStream().write(RawPeer.welcome());
            return true;
        } catch (IOException hungUp) {
            return false;
        }
    }
}
