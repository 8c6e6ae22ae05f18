package org.pdtoolkit.tests.guides;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;

/**
 * A TCP proxy that makes a member look like a server without some routes. It garbles their paths,
 * so that the member itself responds with "404 page not found". All other traffic passes, gRPC too.
 */
final class RouteHidingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final URI member;
    private final List<String> hidden;

    RouteHidingProxy(String memberUrl, String... hiddenPaths) throws IOException {
        member = URI.create(memberUrl);
        hidden = List.of(hiddenPaths);
        background(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private static void background(Runnable task) {
        Thread thread = new Thread(task, "route-hiding-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket target = new Socket(member.getHost(), member.getPort());
                background(() -> copy(client, target, hidden));
                background(() -> copy(target, client, List.of()));
            }
        } catch (IOException e) {
            // The proxy or the member has stopped.
        }
    }

    /** pdctl sends the head of a request in one write, so a path never spans two reads. */
    private static void copy(Socket from, Socket to, List<String> paths) {
        byte[] buffer = new byte[1 << 16];
        try (from;
                to) {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                String bytes = new String(buffer, 0, count, ISO_8859_1);
                for (String path : paths) {
                    bytes = bytes.replace(path, "/" + "x".repeat(path.length() - 1));
                }
                to.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            }
        } catch (IOException e) {
            // The other direction has closed both sockets.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
