package org.pdtoolkit.placement.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.TimeSource;

/**
 * Warms up the JVM by running elections and allocating timestamps and ids against a private
 * in-memory store. With this code loaded, linked and partly compiled, a member takes over several
 * times faster in a real election.
 *
 * <p>Thread: single-threaded; shares no state.
 */
public final class Rehearsal {
    private static final long STEP_NANOS = 10_000_000L;
    private static final int STEPS_MAX = 1_000;
    private static final int TIMESTAMPS = 500;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Stage stage = new Stage();
    private final PlacementDriver driver;
    private long nowNanos;

    /**
     * @param config the configuration of the real member
     */
    public Rehearsal(PlacementConfig config) {
        TimeSource time =
                new TimeSource() {
                    @Override
                    public long monotonicNanos() {
                        return nowNanos;
                    }

                    @Override
                    public long wallMillis() {
                        return nowNanos / 1_000_000L;
                    }
                };
        driver =
                new PlacementDriver(
                        alone(config),
                        new RehearsalStore(),
                        stage,
                        time,
                        tasks::add,
                        PlacementEvent::text,
                        AllocatorPeers.NONE);
        driver.start();
    }

    /** Returns the configuration with Local TSO disabled, because there are no other members. */
    private static PlacementConfig alone(PlacementConfig config) {
        return new PlacementConfig(
                config.leaseSeconds(),
                config.tsoSaveIntervalMillis(),
                config.tsoUpdateIntervalMillis(),
                config.leaderPriorityCheckMillis(),
                config.memberValue(),
                config.memberIdOf(),
                config.deployPath(),
                config.binaryVersion(),
                config.gitHash(),
                false,
                "",
                config.entropy());
    }

    /**
     * Starts a new Raft term, in which the driver steps down, is re-elected and serves.
     *
     * @return the last allocated timestamp, which is larger than all earlier ones
     */
    public long play() {
        stage.term++;
        step();
        for (int i = 0; i < STEPS_MAX && !driver.serving(); i++) {
            step();
        }
        long last = 0;
        for (int i = 0; i < TIMESTAMPS; i++) {
            last = driver.allocateTimestamps(1);
        }
        // No caller waits for the id.
        var unused = driver.allocateIds(1);
        step();
        return last;
    }

    private void step() {
        nowNanos += STEP_NANOS;
        driver.tick();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** A single-member Raft group in which this member is always leader. */
    private final class Stage implements Consensus {
        private static final long SELF = 1;

        private long term = 1;

        @Override
        public long memberId() {
            return SELF;
        }

        @Override
        public long leaderId() {
            return SELF;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean leading() {
            return true;
        }

        @Override
        public long quorumDeadlineNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public long diskDeadlineNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public List<Member> members() {
            return List.of(new Member(SELF, "rehearsal", List.of(), List.of(), false));
        }

        @Override
        public CompletableFuture<Void> transferLeader(long target) {
            return CompletableFuture.failedFuture(new KvException(KvError.BAD_TRANSFEREE));
        }
    }
}
