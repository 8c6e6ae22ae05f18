package org.pdtoolkit.net.support;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainDatagramSocketAddress;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assumptions;
import org.pdtoolkit.tests.support.Await;

/** A fake systemd notification socket that records the messages it receives. Not thread-safe. */
public final class NotifyListener implements AutoCloseable {

    private final String address;
    private final Socket socket;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);
    private final List<String> received = new ArrayList<>();

    /**
     * Binds the socket, or skips the test if the platform does not support it.
     *
     * @param address a path, or an abstract name that starts with {@code @}
     */
    public NotifyListener(String address) {
        Assumptions.assumeTrue(Epoll.isAvailable(), "Netty's native library does not load here");
        this.address = address;
        this.socket = Socket.newSocketDomainDgram();
        try {
            socket.bind(new DomainSocketAddress(address.replaceFirst("^@", "\0")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the value for NOTIFY_SOCKET. */
    public String address() {
        return address;
    }

    /** Returns all lines received so far, in order. */
    public List<String> received() {
        try {
            DomainDatagramSocketAddress from = receive();
            while (from != null) {
                byte[] message = new byte[from.receivedAmount()];
                buffer.duplicate().get(message);
                received.addAll(List.of(new String(message, StandardCharsets.UTF_8).split("\n")));
                from = receive();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(received);
    }

    private DomainDatagramSocketAddress receive() throws IOException {
        buffer.clear();
        return socket.recvFromDomainSocket(buffer, 0, buffer.capacity());
    }

    /** Discards the lines received so far. */
    public void clear() {
        received();
        received.clear();
    }

    /** Waits for a line with the given prefix and returns the first match. */
    public String await(String beginning) {
        Predicate<String> wanted = line -> line.startsWith(beginning);
        return Await.value(beginning, this::received, lines -> lines.stream().anyMatch(wanted))
                .stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
