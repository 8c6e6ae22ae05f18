package org.pdtoolkit.net.support;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainDatagramSocketAddress;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;

/** Hears what a service tells systemd, in systemd's place. Thread: one. */
public final class NotifyListener implements AutoCloseable {
    private static final long LOOK_NANOS = 5_000_000;

    private final String address;
    private final Socket socket;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);
    private final List<String> heard = new ArrayList<>();

    /**
     * Skips the test where there are no such sockets.
     *
     * @param address a path, or a name behind {@code @}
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

    /** What NOTIFY_SOCKET is to be. */
    public String address() {
        return address;
    }

    /** Every line so far, in order. */
    public List<String> heard() {
        try {
            DomainDatagramSocketAddress from = receive();
            while (from != null) {
                byte[] message = new byte[from.receivedAmount()];
                buffer.duplicate().get(message);
                heard.addAll(List.of(new String(message, StandardCharsets.UTF_8).split("\n")));
                from = receive();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(heard);
    }

    private DomainDatagramSocketAddress receive() throws IOException {
        buffer.clear();
        return socket.recvFromDomainSocket(buffer, 0, buffer.capacity());
    }

    /** Forgets what was heard so far. */
    public void forget() {
        heard();
        heard.clear();
    }

    /** Waits for a line that begins so, and returns the first. */
    public String await(String beginning, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            for (String line : heard()) {
                if (line.startsWith(beginning)) {
                    return line;
                }
            }
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("not told " + beginning + ", but " + heard);
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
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
