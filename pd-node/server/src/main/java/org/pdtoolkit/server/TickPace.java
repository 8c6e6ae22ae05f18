package org.pdtoolkit.server;

/**
 * How often placement ticks: what an idle node costs is the price of waking up. Elections do not
 * wait for a tick, and the fence tells a leader at each call what it still may do.
 *
 * <p>Thread: "cluster".
 */
final class TickPace {
    static final int USUAL_MILLIS = 50;

    /** For a leader that is asked for no timestamps; the first one then is so old at most. */
    static final int IDLE_MILLIS = 100;

    /** The allocators of datacentres are moved by ticks. */
    static final int LOCAL_TSO_MILLIS = 25;

    static final int TICKS_UNTIL_IDLE = 40;

    private final boolean localTso;
    private long requestsSeen;
    private int quietTicks;

    TickPace(boolean localTso) {
        this.localTso = localTso;
    }

    /**
     * The time from this tick to the next.
     *
     * @param requests for timestamps so far
     */
    int next(boolean leader, long requests) {
        if (localTso) {
            return LOCAL_TSO_MILLIS;
        }
        boolean quiet = leader && requests == requestsSeen;
        requestsSeen = requests;
        quietTicks = quiet ? Math.min(quietTicks + 1, TICKS_UNTIL_IDLE) : 0;
        return quietTicks == TICKS_UNTIL_IDLE ? IDLE_MILLIS : USUAL_MILLIS;
    }
}
