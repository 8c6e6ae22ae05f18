package org.pdtoolkit.member.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Addresses for the servers of tests, below the ephemeral range. */
public final class Loopback {
    /** First of the thousand ports that this run is to keep to; 0 for any. */
    private static final int GIVEN = Integer.getInteger("test.ports", 0);

    /**
     * Test processes that run at the same time, also those of other modules, have ports of their
     * own. Maven numbers them over all modules (pom.xml).
     */
    private static final int PROCESSES = 10;

    private static final int COUNT = (GIVEN == 0 ? 11_900 : 1_000) / PROCESSES;
    private static final int FIRST =
            (GIVEN == 0 ? 20_000 : GIVEN)
                    + COUNT * ((Integer.getInteger("test.fork", 1) - 1) % PROCESSES);

    /** One after the other: a test that asks for several gets different ones. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private Loopback() {}

    /** An address that is likely to be free. */
    public static InetSocketAddress candidate() {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT));
    }
}
