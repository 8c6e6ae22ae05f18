package org.pdtoolkit.tests.burst;

import java.util.Random;

/**
 * The transport behavior of one connection.
 *
 * @param settings the first SETTINGS frame
 * @param connectionWindow the size of the connection's flow-control window
 * @param receiveBuffer the size of the socket's receive buffer
 * @param pausesReading whether the client stops reading from its socket now and then
 * @param pings whether the client pings after data, as Go clients do to measure the bandwidth
 * @param changesSettings whether the stream window and the HPACK table change during a burst
 * @param oddFramesPercent the share of calls with padding, CONTINUATION or split messages
 * @param disturbedPercent the share of calls that are read slowly, canceled or timed out
 */
record ClientProfile(
        FrameChecker.Settings settings,
        int connectionWindow,
        int receiveBuffer,
        boolean pausesReading,
        boolean pings,
        boolean changesSettings,
        int oddFramesPercent,
        int disturbedPercent) {

    static ClientProfile draw(Random random) {
        return new ClientProfile(
                settings(random, oneOf(random, 16_384, 16_384, 1 << 20)),
                oneOf(random, 65_535, 1 << 20, 1 << 30, 1 << 30),
                oneOf(random, 64 << 10, 4 << 20),
                random.nextInt(3) == 0,
                random.nextBoolean(),
                random.nextInt(4) == 0,
                oneOf(random, 0, 5, 30),
                oneOf(random, 0, 5, 30));
    }

    static FrameChecker.Settings settings(Random random, int frameBytesMax) {
        return new FrameChecker.Settings(
                oneOf(random, 500, 5_000, 65_535, 65_535, 4 << 20, 1 << 30),
                oneOf(random, 0, 100, 4_096, 4_096),
                frameBytesMax);
    }

    static int oneOf(Random random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
