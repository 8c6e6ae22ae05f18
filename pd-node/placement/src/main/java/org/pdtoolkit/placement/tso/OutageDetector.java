package org.pdtoolkit.placement.tso;

import java.util.Optional;

/**
 * Finds the periods in which a leader serves no timestamps, and which no election record shows: a
 * pause of the process, an unconfirmed quorum, or an upper bound that cannot be persisted.
 *
 * <p>Not thread-safe. Call {@link #check} every {@link #CHECK_MILLIS} on a thread that does nothing
 * else, so that a late call means a pause of the whole process.
 */
public final class OutageDetector {
    public static final long CHECK_MILLIS = 100;
    private static final long MILLIS_MIN = 1_000;

    /** Whether a member serves timestamps. */
    public enum State {
        SERVING(""),
        NOT_LEADER(""),
        UNCONFIRMED("its quorum or its disk did not respond"),
        EXHAUSTED("it could not persist their upper bound");

        private final String cause;

        State(String cause) {
            this.cause = cause;
        }
    }

    /** A period without timestamps that has just ended. */
    public record Outage(long millis, String cause) {}

    private boolean served;
    private long servedMillis;
    private long checkedMillis;
    private String cause = "";
    private State last = State.NOT_LEADER;

    /** Returns the outage that has ended since the last call, if there is one. */
    public Optional<Outage> check(State state, long monotonicMillis) {
        if (monotonicMillis - checkedMillis > MILLIS_MIN) {
            cause = "its process was paused";
        } else if (cause.isEmpty()) {
            cause = state.cause;
        }
        Optional<Outage> ended = Optional.empty();
        if (served && state == State.SERVING) {
            ended = outage(monotonicMillis);
        } else if (served && state == State.NOT_LEADER && last == State.EXHAUSTED) {
            // The next leader's record covers only the time since it last heard from this one.
            ended = outage(checkedMillis);
        }
        if (state == State.SERVING || state == State.NOT_LEADER) {
            served = state == State.SERVING;
            servedMillis = monotonicMillis;
            cause = "";
        }
        checkedMillis = monotonicMillis;
        last = state;
        return ended;
    }

    private Optional<Outage> outage(long endMillis) {
        return Optional.of(new Outage(endMillis - servedMillis, cause))
                .filter(outage -> outage.millis() > MILLIS_MIN);
    }
}
