package org.pdtoolkit.server.systemd;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The socket at which systemd listens for its services (sd_notify(3)): a datagram holds lines of
 * {@code NAME=VALUE}.
 *
 * <p>The JDK has no such sockets; Netty's native library has. Where that does not load, because no
 * file may be executed in the temporary folder, say, systemd's own command speaks for this process.
 *
 * <p>Thread: any, one at a time.
 */
final class NotifySocket {
    private static final int TRIES_MAX = 100;
    private static final long PAUSE_MILLIS = 10;

    /** It waits until systemd has read what it said. */
    private static final long COMMAND_SECONDS_MAX = 10;

    private final String name;
    private final byte[] address;
    private final boolean direct;

    /**
     * @param address a path, or a name behind {@code @} that stands in no file system
     */
    NotifySocket(String address) {
        this(address, Epoll.isAvailable());
    }

    NotifySocket(String address, boolean direct) {
        this.name = address;
        String path = address.startsWith("@") ? "\0" + address.substring(1) : address;
        this.address = path.getBytes(StandardCharsets.UTF_8);
        this.direct = direct;
    }

    /**
     * Sends these lines as one message.
     *
     * @throws IOException when no process listens, or does not read
     */
    void send(String... lines) throws IOException {
        if (direct) {
            sendDirectly(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
        } else {
            sendByCommand(List.of(lines));
        }
    }

    private void sendDirectly(byte[] message) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(message.length).put(message);
        Socket socket = Socket.newSocketDomainDgram();
        try {
            // It answers 0 while the queue is full.
            int tries = 0;
            while (socket.sendToDomainSocket(buffer, 0, message.length, address) == 0) {
                if (++tries == TRIES_MAX) {
                    throw new IOException("systemd does not read what it is told");
                }
                pause();
            }
        } finally {
            socket.close();
        }
    }

    private void sendByCommand(List<String> lines) throws IOException {
        List<String> command = new ArrayList<>(List.of("systemd-notify"));
        command.addAll(lines);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("NOTIFY_SOCKET", name);
        Process process =
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            if (!process.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("systemd-notify does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw new IOException("systemd-notify failed with " + process.exitValue());
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
