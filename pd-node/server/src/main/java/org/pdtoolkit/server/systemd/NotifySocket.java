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
 * Sends notifications to systemd's socket, as in sd_notify(3). A datagram holds {@code NAME=VALUE}
 * lines.
 *
 * <p>The JDK has no Unix datagram sockets, so Netty's native library is used. If that does not
 * load, for example because the temporary directory is mounted noexec, the {@code systemd-notify}
 * command is run instead.
 *
 * <p>Not thread-safe.
 */
final class NotifySocket {
    private static final int TRIES_MAX = 100;
    private static final long PAUSE_MILLIS = 10;

    /** The timeout for {@code systemd-notify}, which waits until systemd has read the message. */
    private static final long COMMAND_SECONDS_MAX = 10;

    private final String name;
    private final byte[] address;
    private final boolean direct;

    /**
     * Creates a sender.
     *
     * @param address a path, or {@code @} followed by a name in the abstract namespace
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
     * Sends the lines as one message.
     *
     * @throws IOException if no process is listening or reading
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
            // Retry while the send returns 0, which means that the socket's queue is full.
            int tries = 0;
            while (socket.sendToDomainSocket(buffer, 0, message.length, address) == 0) {
                if (++tries == TRIES_MAX) {
                    throw new IOException(
                            "timed out: systemd is not reading its notification socket");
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
                throw new IOException("systemd-notify timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw new IOException("systemd-notify exited with status " + process.exitValue());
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
