package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.member.peer.PeerTransport.Timeouts;
import org.pdtoolkit.tests.support.Ports;

class PeerShutdownTest {
    private static final int ROUNDS = 400;

    private static final class Warnings extends AbstractAppender {
        private final List<String> messages = new CopyOnWriteArrayList<>();

        Warnings() {
            super("warnings", null, null, true, Property.EMPTY_ARRAY);
        }

        @Override
        public void append(LogEvent event) {
            messages.add(event.getMessage().getFormattedMessage());
        }
    }

    /** The race is narrow, so the transport is closed many times, with and without its links. */
    @Test
    @Tag("slow")
    void nettyLogsNothingIfPeersConnectDuringTheShutdown() throws InterruptedException {
        Warnings warnings = new Warnings();
        warnings.start();
        Configurator.setLevel("io.netty", Level.WARN);
        Logger netty = (Logger) LogManager.getLogger("io.netty");
        netty.addAppender(warnings);
        InetSocketAddress address = Ports.address();
        try (TestPeer other = new TestPeer(2, Timeouts.DEFAULT, 1L, 2L)) {
            for (int round = 0; round < ROUNDS; round++) {
                TestPeer peer = new TestPeer(1, Timeouts.DEFAULT, address, 1L, 2L);
                CountDownLatch connected = new CountDownLatch(1);
                CompletableFuture<Void> callers =
                        CompletableFuture.runAsync(() -> connectUntilRefused(address, connected));
                connected.await();
                if (round % 2 == 1) {
                    peer.connect(other);
                }
                peer.close();
                callers.join();
            }
        } finally {
            netty.removeAppender(warnings);
        }

        assertEquals(List.of(), warnings.messages);
    }

    private static void connectUntilRefused(InetSocketAddress address, CountDownLatch connected) {
        while (true) {
            try (Socket socket = new Socket()) {
                // A reset leaves no port in TIME_WAIT.
                socket.setSoLinger(true, 0);
                socket.connect(address);
            } catch (IOException refused) {
                return;
            } finally {
                connected.countDown();
            }
        }
    }
}
