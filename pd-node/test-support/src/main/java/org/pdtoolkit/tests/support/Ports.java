package org.pdtoolkit.tests.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates loopback ports below the ephemeral range, so that no outgoing connection can take one.
 *
 * <p>The port of a member that is stopped, or not yet started, looks free. Ports are therefore
 * allocated in ascending order, and come up again only after the whole range has been used.
 */
public final class Ports {
    /** The first of the 1,000 ports that this run must use, or 0 for no restriction. */
    private static final int GIVEN = Integer.getInteger("test.ports", 0);

    /**
     * The number of port ranges. Each concurrent test JVM uses its own, selected by the number that
     * Maven assigns to it across all modules (see pom.xml).
     */
    private static final int RANGES = 10;

    private static final int COUNT = (GIVEN == 0 ? 11_900 : 1_000) / RANGES;
    private static final int FIRST =
            (GIVEN == 0 ? 20_000 : GIVEN)
                    + COUNT * ((Integer.getInteger("test.fork", 1) - 1) % RANGES);

    /** The offset of the next port. It starts at random, in case two runs share a range. */
    private static int next = ThreadLocalRandom.current().nextInt(COUNT);

    private Ports() {}

    /** Returns the first of {@code count} consecutive free ports. */
    public static synchronized int free(int count) {
        int found = 0;
        for (int probes = 0; probes < COUNT + count; probes++) {
            if (next == COUNT) {
                next = 0;
                found = 0;
            }
            found = isFree(FIRST + next++) ? found + 1 : 0;
            if (found == count) {
                return FIRST + next - count;
            }
        }
        throw new IllegalStateException(
                "no %d consecutive free ports from %d to %d"
                        .formatted(count, FIRST, FIRST + COUNT - 1));
    }

    /** Returns a loopback address with a free port. */
    public static InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), free(1));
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
