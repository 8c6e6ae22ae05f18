package org.pdtoolkit.member.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Provides loopback addresses for test servers, below the ephemeral port range. */
public final class Loopback {
    /** The first of the 1,000 ports that this run must use, or 0 for no restriction. */
    private static final int GIVEN = Integer.getInteger("test.ports", 0);

    /**
     * The number of port ranges. Each concurrent test process gets its own, selected by the process
     * number that Maven assigns across all modules (pom.xml).
     */
    private static final int PROCESSES = 10;

    private static final int COUNT = (GIVEN == 0 ? 11_900 : 1_000) / PROCESSES;
    private static final int FIRST =
            (GIVEN == 0 ? 20_000 : GIVEN)
                    + COUNT * ((Integer.getInteger("test.fork", 1) - 1) % PROCESSES);

    /** Ports are assigned sequentially, so that one test never gets the same port twice. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private Loopback() {}

    /** Returns an address that is likely to be free. */
    public static InetSocketAddress candidate() {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT));
    }
}
