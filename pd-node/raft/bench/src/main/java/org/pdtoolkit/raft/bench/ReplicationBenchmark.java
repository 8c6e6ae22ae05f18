package org.pdtoolkit.raft.bench;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the Raft core alone: three nodes on one thread, with in-memory storage and no network.
 * One operation is one 256-byte entry applied by all three nodes. All entries share one payload
 * array.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(2)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class ReplicationBenchmark {
    private static final int BATCH = 64;
    private static final byte[] ENTRY = new byte[256];

    /** The Raft group under test, shared by all iterations of a JMH fork. */
    @State(Scope.Thread)
    public static class Replicated {
        private InMemoryGroup group;

        @Setup(Level.Trial)
        public void elect() {
            group = new InMemoryGroup(3);
        }
    }

    /** Counts delivered messages as a secondary metric. */
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    @State(Scope.Thread)
    public static class Counted {
        public long steps;
    }

    /** Proposes each entry after the previous one is applied. */
    @Benchmark
    public long oneByOne(Replicated replicated, Counted counted) {
        counted.steps += replicated.group.replicate(ENTRY, 1);
        return replicated.group.applied();
    }

    /** Proposes 64 entries, one per call, before any message is delivered. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long inBatchesOf64(Replicated replicated, Counted counted) {
        counted.steps += replicated.group.replicate(ENTRY, BATCH);
        return replicated.group.applied();
    }
}
