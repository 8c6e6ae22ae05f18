package org.pdtoolkit.placement.election;

import java.util.Optional;
import org.pdtoolkit.kv.group.Member;

/**
 * Decides what an elected member does while only its regions are missing, which takes minutes with
 * millions of them (ADR 0006). It hands over to a member that is ready. If there is none, it serves
 * the calls that need no region.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
final class LoadingLeader {
    static final String REASON = "the leader is still loading its regions";

    /** A load that ends sooner is not worth a second election, or a half-open leader. */
    private static final long SHORT_LOAD_NANOS = 1_000_000_000L;

    /** The time in which the voters report whether they have the regions. */
    private static final long REPORT_NANOS = 200_000_000L;

    private final Successors successors;
    private final ServingGate gate;
    private long startNanos;
    private LeaderTerm opened;

    /** A process loads only once. A second attempt could keep all members from serving. */
    private boolean handedOver;

    LoadingLeader(Successors successors, ServingGate gate) {
        this.successors = successors;
        this.gate = gate;
    }

    void onStart(long nowNanos) {
        startNanos = nowNanos;
    }

    /** Returns the member to hand over to, if any. Otherwise opens the gate when that is due. */
    Optional<Member> tick(LeaderTerm term, long campaignNanos, long nowNanos) {
        if (opened == term
                || nowNanos - startNanos < SHORT_LOAD_NANOS
                || nowNanos - campaignNanos < REPORT_NANOS) {
            return Optional.empty();
        }
        successors.onBootstrapped();
        Optional<Member> ready =
                successors.ranking().stream()
                        .filter(
                                member ->
                                        !handedOver
                                                && successors.obstacleOf(member)
                                                        == Successors.Obstacle.NONE)
                        .findFirst();
        if (ready.isPresent()) {
            handedOver = true;
        } else {
            opened = term;
            gate.openWithoutRegions(term);
        }
        return ready;
    }
}
