package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * A TCP relay in front of a member's peer port that can break connections. A broken connection
 * stays open and silent, as if its packets were dropped, until one side gives up.
 */
final class PeerRelay implements AutoCloseable {
    private final ServerSocket listener;

    /** Selects the connections to break by their first bytes, which name the caller's peer URL. */
    private volatile Predicate<String> broken = greeting -> false;

    PeerRelay(int port) throws IOException {
        listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void forwardTo(int port) {
        spawn(
                () -> {
                    while (true) {
                        Socket caller = listener.accept();
                        spawn(() -> relay(caller, port));
                    }
                });
    }

    void breakAll() {
        broken = greeting -> true;
    }

    void breakFrom(String peerUrl) {
        broken = greeting -> greeting.contains(peerUrl);
    }

    void mend() {
        broken = greeting -> false;
    }

    private void relay(Socket caller, int port) throws IOException {
        try (caller;
                Socket member = new Socket(InetAddress.getLoopbackAddress(), port)) {
            byte[] first = new byte[4096];
            int length = caller.getInputStream().read(first);
            if (length < 0) {
                return;
            }
            String greeting = new String(first, 0, length, StandardCharsets.ISO_8859_1);
            boolean silent = broken.test(greeting);
            if (!silent) {
                member.getOutputStream().write(first, 0, length);
            }
            spawn(() -> copy(member, caller, greeting, silent));
            copy(caller, member, greeting, silent);
        }
    }

    private void copy(Socket from, Socket to, String greeting, boolean silent) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16 << 10];
            // Once bytes have been dropped, the rest of the stream must be dropped too.
            boolean dropping = silent;
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                boolean breaking = broken.test(greeting);
                if (dropping && !breaking) {
                    return;
                }
                dropping = breaking;
                if (!dropping) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private static void spawn(SocketTask task) {
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                task.run();
                            } catch (IOException closed) {
                                // A member has gone or closed the connection; it dials again.
                            }
                        },
                        "peer-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
