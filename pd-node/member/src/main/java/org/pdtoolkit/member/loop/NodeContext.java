package org.pdtoolkit.member.loop;

import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.pdtoolkit.member.start.RuntimeOptions;

/**
 * What the parts of one node share.
 *
 * @param random for the construction of the parts, on one thread
 * @param onFatal told once when the node cannot go on
 * @param timings where the owners of log and store record how long it takes
 * @param peers how long the other members take
 */
public record NodeContext(
        RuntimeOptions options,
        Environment environment,
        SplittableRandom random,
        Consumer<Throwable> onFatal,
        Timings timings,
        RoundTrips peers) {
    public long now() {
        return environment.monotonicNanos();
    }
}
