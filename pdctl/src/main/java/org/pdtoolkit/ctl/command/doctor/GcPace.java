package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.ctl.text.Times;

/**
 * Decides whether an old GC safe point keeps pace with the clock, as it does with a long {@code
 * tidb_gc_life_time}. The leader reports the last two advances; pd-server reports none.
 */
final class GcPace {
    /** TiDB starts a round every ten minutes by default, and a round may take longer. */
    private static final Duration WAIT_MIN = Duration.ofHours(1);

    private static final Duration WAIT_MAX = Duration.ofHours(24);

    private final ClusterView cluster;
    private final Instant now;

    /** The leader's report; {@code null} until an old safe point needs it. */
    private List<GcApi.GcAdvance> advances;

    GcPace(ClusterView cluster, Instant now) {
        this.cluster = cluster;
        this.now = now;
    }

    /** Returns the time of the advance to {@code point}, if it is recent and at a normal pace. */
    Optional<Instant> lastAdvance(long keyspaceId, long point) {
        if (advances == null) {
            advances = cluster.find("the progress of GC", GcApi.PROGRESS).orElse(List.of());
        }
        return advances.stream()
                .filter(one -> one.keyspaceId() == keyspaceId)
                .filter(one -> one.safePoint() == point && keepsPace(one))
                .map(one -> Instant.ofEpochMilli(one.advancedAtMs()))
                .findFirst();
    }

    /**
     * Returns whether a barrier or transaction at {@code ts} is so far ahead of an advancing safe
     * point that it cannot have limited the last round.
     */
    boolean isAhead(long ts, long keyspaceId, long point) {
        return lastAdvance(keyspaceId, point)
                .map(at -> Times.ofTso(point).plus(Duration.between(at, now)).plus(WAIT_MIN))
                .filter(Times.ofTso(ts)::isAfter)
                .isPresent();
    }

    private boolean keepsPace(GcApi.GcAdvance advance) {
        long previous = advance.previousSafePoint();
        if (previous == 0) {
            return false;
        }
        Instant at = Instant.ofEpochMilli(advance.advancedAtMs());
        Duration step = Duration.between(Times.ofTso(previous), Times.ofTso(advance.safePoint()));
        // A new leader has not seen the previous round, so it assumes a normal pace.
        Duration interval =
                advance.previousAdvancedAtMs() == 0
                        ? step
                        : Duration.between(
                                Instant.ofEpochMilli(advance.previousAdvancedAtMs()), at);
        Duration wait = Collections.min(List.of(WAIT_MIN.plus(interval.multipliedBy(2)), WAIT_MAX));
        return step.multipliedBy(2).compareTo(interval) >= 0 && now.isBefore(at.plus(wait));
    }
}
