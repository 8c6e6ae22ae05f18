package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports below the ephemeral range, so that a socket cannot accidentally connect
 * to itself.
 */
public final class Ports {
    /** The first of the 1,000 ports that this run may use, or 0 for no restriction. */
    private static final int GIVEN = Integer.getInteger("test.ports", 0);

    /**
     * The number of separate port ranges. Each concurrent test JVM uses its own range, selected by
     * the number that Maven assigns to it across all modules (see pom.xml).
     */
    private static final int PROCESSES = 10;

    private static final int COUNT = (GIVEN == 0 ? 11_900 : 1_000) / PROCESSES;
    private static final int FIRST =
            (GIVEN == 0 ? 20_000 : GIVEN)
                    + COUNT * ((Integer.getInteger("test.fork", 1) - 1) % PROCESSES);

    private Ports() {}

    /** Returns the first of {@code count} consecutive free ports. */
    public static int free(int count) {
        for (int attempt = 0; attempt < 200; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, FIRST + COUNT - count);
            boolean free = true;
            for (int port = first; free && port < first + count; port++) {
                free = isFree(port);
            }
            if (free) {
                return first;
            }
        }
        throw new IllegalStateException("no " + count + " free ports in a row");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
