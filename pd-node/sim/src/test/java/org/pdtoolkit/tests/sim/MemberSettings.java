package org.pdtoolkit.tests.sim;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.placement.PlacementConfig;

/**
 * The settings of one process that can affect safety.
 *
 * @param quotaBytes the size at which the store refuses writes, or {@link #NO_QUOTA}
 */
record MemberSettings(
        int tickMillis,
        int electionTicks,
        boolean preVote,
        boolean earlyCampaign,
        long leaseSeconds,
        long tsoSaveMillis,
        long quotaBytes,
        boolean localTso) {
    /** Stands for the default quota, which no run is long enough to reach. */
    static final long NO_QUOTA = Long.MAX_VALUE;

    /** The defaults of pd-node. */
    static final MemberSettings DEFAULTS = withTick(100);

    /** Returns the defaults with another tick, and thus another election timeout. */
    static MemberSettings withTick(int millis) {
        return new MemberSettings(
                millis,
                10,
                true,
                true,
                PlacementConfig.DEFAULT_LEASE_SECONDS,
                PlacementConfig.DEFAULT_TSO_SAVE_INTERVAL_MILLIS,
                NO_QUOTA,
                false);
    }

    /** Draws each setting, its default more often than any other value. */
    static MemberSettings random(World world) {
        return new MemberSettings(
                world.chance(0.5) ? DEFAULTS.tickMillis : world.any(List.of(50, 300, 500)),
                world.chance(0.5) ? DEFAULTS.electionTicks : (int) world.between(5, 16),
                world.chance(0.75),
                world.chance(0.75),
                world.chance(0.7) ? DEFAULTS.leaseSeconds : world.between(1, 10),
                world.chance(0.7) ? DEFAULTS.tsoSaveMillis : world.logUniform(500, 10_000),
                world.chance(0.8) ? NO_QUOTA : world.logUniform(8 << 10, 128 << 10),
                world.chance(0.3));
    }

    MemberSettings with(long otherQuotaBytes, boolean otherLocalTso) {
        return new MemberSettings(
                tickMillis,
                electionTicks,
                preVote,
                earlyCampaign,
                leaseSeconds,
                tsoSaveMillis,
                otherQuotaBytes,
                otherLocalTso);
    }

    Duration electionTimeout() {
        return Duration.ofMillis((long) tickMillis * electionTicks);
    }
}
