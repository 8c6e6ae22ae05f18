package org.pdtoolkit.server.systemd;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends notifications to systemd's socket, as in sd_notify(3). A datagram holds {@code NAME=VALUE}
 * lines.
 *
 * <p>The JDK has no Unix datagram sockets, so Netty's native library is used. If that does not
 * load, for example because the temporary directory is mounted noexec, a shell runs the {@code
 * systemd-notify} command instead. The shell is started only once, because a JVM cannot start
 * processes after its JDK was upgraded.
 *
 * <p>Not thread-safe.
 */
final class NotifySocket {
    private static final int TRIES_MAX = 100;
    private static final long PAUSE_MILLIS = 10;

    /** The timeout for {@code systemd-notify}, which waits until systemd has read the message. */
    private static final long COMMAND_SECONDS_MAX = 10;

    /** Runs the command for each line of tab-separated arguments, and prints its exit status. */
    private static final String SCRIPT =
            "while IFS=$'\\t' read -ra words; do timeout "
                    + COMMAND_SECONDS_MAX
                    + " systemd-notify \"${words[@]}\" </dev/null >/dev/null; echo $?; done";

    private final String name;
    private final byte[] address;
    private final boolean direct;
    private Process shell;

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
        if (shell == null || !shell.isAlive()) {
            ProcessBuilder builder = new ProcessBuilder("bash", "-c", SCRIPT);
            builder.environment().put("NOTIFY_SOCKET", name);
            shell = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        }
        BufferedWriter arguments = shell.outputWriter(StandardCharsets.UTF_8);
        arguments.write(String.join("\t", lines) + "\n");
        arguments.flush();
        String status = shell.inputReader(StandardCharsets.UTF_8).readLine();
        if (!"0".equals(status)) {
            throw new IOException(
                    status == null
                            ? "the shell for systemd-notify has exited"
                            : "systemd-notify exited with status " + status);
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
