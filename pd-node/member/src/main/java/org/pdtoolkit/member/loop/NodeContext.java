package org.pdtoolkit.member.loop;

import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.pdtoolkit.member.fence.FenceContext;
import org.pdtoolkit.member.start.RuntimeOptions;

/**
 * Dependencies shared by the components of one node.
 *
 * @param random a random generator that may be used only while the node is constructed, on one
 *     thread
 * @param onFatal called once on a fatal error
 * @param timings receives the latencies of the log and the store
 * @param peers measures round-trip times to the peers
 */
public record NodeContext(
        RuntimeOptions options,
        Environment environment,
        SplittableRandom random,
        Consumer<Throwable> onFatal,
        Timings timings,
        RoundTrips peers)
        implements FenceContext {
    @Override
    public void after(int millis, Runnable task) {
        environment.workers().after(millis, task);
    }

    @Override
    public long now() {
        return environment.monotonicNanos();
    }
}
