package org.pdtoolkit.schedule.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;

/**
 * What is known of a store at one moment, and what follows from it: whether its vote counts, and
 * whether it can take a peer or a leader. Placement rules and rate limits are not part of it.
 *
 * <p>On the PD leader, call {@code Cluster.assess}. A client fills a {@link Builder} from PD's HTTP
 * API.
 *
 * <p>Immutable and thread-safe.
 */
public final class StoreAssessment {
    /** A store without a heartbeat for this long has missed one: TiKV sends them every 10 s. */
    public static final long LATE_MILLIS = 15_000;

    /** After a start, TiKV sets is_busy for at most this long because of unapplied logs. */
    public static final long CATCH_UP_MILLIS = 300_000;

    static final long HEARTBEAT_MILLIS = 10_000;
    private static final long SLOW_SCORE = 80;
    private static final long SLOW_SCORE_MAX = 100;

    /** TiKV's default {@code storage.reserve-space}, which it raises to 5% of the capacity. */
    private static final long RESERVED_BYTES = 5L << 30;

    private static final double RESERVED_RATIO = 0.05;

    /** A store with fewer regions than this is assumed to belong to a new cluster. */
    private static final int NEW_STORE_REGIONS = 100;

    private static final long NEW_STORE_AVAILABLE_BYTES = 8L << 30;

    /** A state of a store, the most serious first. Several can hold at once. */
    public enum State {
        /** The store has peers or sends heartbeats, but PD has no record of it. */
        UNREGISTERED("unregistered"),
        TOMBSTONE("tombstone"),
        /** No heartbeat for {@code max-store-down-time}. A down store is also silent. */
        DOWN("down"),
        /** This PD leader has waited 20 s for a heartbeat. PD shows the store as Disconnected. */
        SILENT("silent"),
        /**
         * The store's Raft loop hangs, and its last heartbeat was a substitute that TiKV sends from
         * another thread for up to five minutes. Leaders report its peers as down only after ten.
         */
        STALLED("stalled"),
        /** The store has missed one heartbeat, and is not silent yet. */
        LATE("late"),
        /** This PD leader is new, and the store's first heartbeat to it is not overdue. */
        UNHEARD("not yet heard"),
        /** The store is Offline. Its peers work until they have been moved. */
        LEAVING("leaving"),
        /** An administrator may stop the store at any moment. */
        MAINTENANCE("in maintenance"),
        /** The store reports that it is shutting down. */
        STOPPING("stopping"),
        /**
         * The free space is within TiKV's default reserve. Leaders then send the store no log
         * entries without reporting its peers as down, and it refuses writes and leadership.
         */
        FULL("full"),
        /**
         * The store has restarted, and has sent no heartbeat since or still sets is_busy. Idle
         * regions keep that flag set for minutes, so a region's own later heartbeat overrules it.
         */
        CATCHING_UP("catching up"),
        /** The store sets is_busy long after its start, because one round of Raft work was slow. */
        BUSY("busy"),
        /** The store is fuller than {@code low-space-ratio}. It works as usual. */
        LOW_SPACE("low on space"),
        /** The store's slow score is high, or its latency is rising. It still votes. */
        SLOW("slow"),
        /** A scheduler keeps leaders off the store. */
        EVICTED("leaders evicted");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** Returns the word or phrase for output and the manual. */
        public String text() {
            return text;
        }

        /** Returns whether a store in this state cannot take a new peer. */
        public boolean preventsPeer() {
            return (NO_PEER & bit(this)) != 0;
        }

        /** Returns whether a store in this state cannot take a leader. */
        public boolean preventsLeader() {
            return (NO_LEADER & bit(this)) != 0;
        }
    }

    private static final State[] STATES = State.values();
    private static final int ABSENT =
            mask(State.UNREGISTERED, State.TOMBSTONE, State.DOWN, State.SILENT);
    private static final int NO_VOTE =
            ABSENT
                    | mask(State.LATE, State.UNHEARD, State.MAINTENANCE, State.STOPPING)
                    | mask(State.STALLED, State.FULL, State.CATCHING_UP);
    private static final int NO_TARGET =
            ABSENT
                    | mask(
                            State.STALLED,
                            State.LEAVING,
                            State.MAINTENANCE,
                            State.CATCHING_UP,
                            State.BUSY);
    private static final int NO_PEER = NO_TARGET | mask(State.UNHEARD, State.LOW_SPACE);
    private static final int NO_LEADER = NO_TARGET | mask(State.UNHEARD, State.FULL, State.EVICTED);

    private final StoreInfo info;
    private final int states;
    private final long silentMillis;
    private final long heartbeatAgeMillis;
    private final long downMillis;
    private final long uptimeMillis;
    private final long maintenanceMillis;

    private StoreAssessment(Builder facts) {
        info = facts.info;
        states = facts.states();
        silentMillis = facts.silentMillis;
        heartbeatAgeMillis = Math.max(facts.silentMillis, facts.heartbeatAgeMillis);
        downMillis = facts.settings.millis(Setting.MAX_STORE_DOWN_TIME);
        uptimeMillis = facts.uptimeMillis;
        maintenanceMillis = facts.maintenanceMillis;
    }

    private StoreAssessment(StoreAssessment other, int states) {
        this.states = states;
        info = other.info;
        silentMillis = other.silentMillis;
        heartbeatAgeMillis = other.heartbeatAgeMillis;
        downMillis = other.downMillis;
        uptimeMillis = other.uptimeMillis;
        maintenanceMillis = other.maintenanceMillis;
    }

    /**
     * Starts the assessment of a store that is healthy unless the builder is told otherwise.
     *
     * @param settings supplies {@code max-store-down-time} and {@code low-space-ratio}
     */
    public static Builder builder(StoreInfo info, Settings settings) {
        return new Builder(info, settings);
    }

    /**
     * Returns whether a heartbeat has the flag and the score of a substitute. So may the heartbeat
     * of a store that is only slow; {@link StoreStats#substitute} tells them apart.
     */
    public static boolean mayBeSubstitute(boolean busy, long slowScore) {
        return busy && slowScore >= SLOW_SCORE_MAX;
    }

    /** Returns the assessment of a store of which PD has no record. */
    public static StoreAssessment unregistered(long id) {
        return unregistered(id, Settings.DEFAULTS, Long.MAX_VALUE);
    }

    /** Like {@link #unregistered(long)}, for a store that may be running. */
    public static StoreAssessment unregistered(long id, Settings settings, long silentMillis) {
        StoreInfo info = StoreInfo.of(id, "", Map.of());
        Builder facts = builder(info, settings).silentMillis(silentMillis);
        return new StoreAssessment(facts.build(), bit(State.UNREGISTERED));
    }

    public StoreInfo info() {
        return info;
    }

    public long id() {
        return info.id();
    }

    public boolean is(State state) {
        return (states & bit(state)) != 0;
    }

    /** Returns whether no state holds. */
    public boolean healthy() {
        return states == 0;
    }

    /** Returns the states that hold, the most serious first. A healthy store has none. */
    public List<State> states() {
        List<State> all = new ArrayList<>();
        for (int left = states; left != 0; left &= left - 1) {
            all.add(first(left));
        }
        return all;
    }

    /** Returns a copy in which a state holds that the caller knows of or assumes. */
    public StoreAssessment with(State state) {
        return new StoreAssessment(this, states | bit(state));
    }

    /** Returns a copy without a state that the caller has better evidence against. */
    public StoreAssessment without(State state) {
        return new StoreAssessment(this, states & ~bit(state));
    }

    /** Returns whether PD cannot use the store: it is silent, a tombstone or unregistered. */
    public boolean absent() {
        return (states & ABSENT) != 0;
    }

    /**
     * Returns whether the store's peers do no work: it is stalled, or {@link #absent} other than as
     * an unregistered store that sends heartbeats.
     */
    public boolean stopped() {
        return is(State.UNREGISTERED)
                ? silentMillis > Store.DISCONNECTED_MILLIS
                : absent() || is(State.STALLED);
    }

    /** Returns whether this PD leader knows that the store processes Raft messages. */
    public boolean connected() {
        return !absent() && !is(State.UNHEARD) && !is(State.STALLED);
    }

    /**
     * Returns whether the store is full by {@code low-space-ratio} too. Only then does scheduling
     * act on a full disk: PD cannot see TiKV's real reserve, so the setting is the way to overrule
     * it.
     */
    public boolean outOfSpace() {
        return is(State.FULL) && is(State.LOW_SPACE);
    }

    /**
     * Returns why a quorum must not be planned on the store's vote, or null if it counts. The
     * region's own down and pending peers come on top of this.
     */
    public State voteObstacle() {
        return first(states & NO_VOTE);
    }

    /** Returns why the store cannot take a new peer, or null if it can. */
    public State peerObstacle() {
        return first(states & NO_PEER);
    }

    /** Returns why the store cannot take a leader, or null if it can. */
    public State leaderObstacle() {
        return first(states & NO_LEADER);
    }

    /**
     * Returns the time within which a state ends without an administrator, or nothing if it may
     * last. A store that is late or not yet heard has by then sent a heartbeat or become silent.
     */
    public OptionalLong endsWithinMillis(State state) {
        return switch (state) {
            case LATE, UNHEARD -> within(Store.DISCONNECTED_MILLIS - silentMillis);
            case MAINTENANCE ->
                    maintenanceMillis == Long.MAX_VALUE
                            ? OptionalLong.empty()
                            : within(maintenanceMillis);
            case CATCHING_UP ->
                    within(Math.max(0, CATCH_UP_MILLIS - uptimeMillis) + HEARTBEAT_MILLIS);
            case BUSY -> within(HEARTBEAT_MILLIS);
            default -> OptionalLong.empty();
        };
    }

    /** Returns how long this PD leader has waited for a heartbeat: the age of this assessment. */
    public long silentMillis() {
        return silentMillis;
    }

    /** Returns how long a silent store has until it is down. */
    public long millisUntilDown() {
        return is(State.DOWN) ? 0 : Math.max(0, downMillis - silentMillis);
    }

    /**
     * Returns whether the store is down, or is silent and has sent no PD leader a heartbeat for
     * {@code max-store-down-time}. That is reason enough not to wait for the store, but not to
     * remove its peers, because the persisted heartbeat can be minutes too old.
     */
    public boolean presumedDown() {
        return is(State.DOWN) || (is(State.SILENT) && heartbeatAgeMillis > downMillis);
    }

    @Override
    public String toString() {
        return states == 0 ? "up" : String.join(", ", states().stream().map(State::text).toList());
    }

    private static OptionalLong within(long millis) {
        return OptionalLong.of(Math.max(0, millis));
    }

    private static State first(int bits) {
        return bits == 0 ? null : STATES[Integer.numberOfTrailingZeros(bits)];
    }

    private static int bit(State state) {
        return 1 << state.ordinal();
    }

    private static int mask(State... all) {
        int bits = 0;
        for (State state : all) {
            bits |= bit(state);
        }
        return bits;
    }

    /** Collects the facts about a store. */
    public static final class Builder {
        private final StoreInfo info;
        private final Settings settings;
        private int stated;
        private long silentMillis;
        private long heartbeatAgeMillis;
        private boolean heard = true;
        private long capacityBytes;
        private long availableBytes;
        private int regions;
        private boolean busy;
        private long uptimeMillis = Long.MAX_VALUE;
        private long maintenanceMillis = Long.MAX_VALUE;

        private Builder(StoreInfo info, Settings settings) {
            this.info = info;
            this.settings = settings;
        }

        /** Sets how long this PD leader has waited for a heartbeat. */
        public Builder silentMillis(long millis) {
            silentMillis = millis;
            return this;
        }

        /** Sets the age of the last heartbeat to any PD leader, if that is older. */
        public Builder heartbeatAgeMillis(long millis) {
            heartbeatAgeMillis = millis;
            return this;
        }

        /** Sets whether this PD leader has received a heartbeat from the store. */
        public Builder heard(boolean inThisTerm) {
            heard = inThisTerm;
            return this;
        }

        /** Sets the disk space, with a capacity of 0 if unknown, and the number of peers. */
        public Builder space(long capacity, long available, int regionCount) {
            capacityBytes = capacity;
            availableBytes = available;
            regions = regionCount;
            return this;
        }

        /** Sets is_busy, and the time since the store started, which decides what it means. */
        public Builder busy(boolean isBusy, long sinceStartMillis) {
            busy = isBusy;
            uptimeMillis = Math.max(0, sinceStartMillis);
            return this;
        }

        public Builder slowScore(long score) {
            return state(State.SLOW, score >= SLOW_SCORE);
        }

        /** Puts the store in maintenance for this long; {@link Long#MAX_VALUE} for no expiry. */
        public Builder maintenance(long leftMillis) {
            maintenanceMillis = leftMillis;
            return state(State.MAINTENANCE, true);
        }

        /** Adds a state that is known directly, such as {@link State#STOPPING}, if it holds. */
        public Builder state(State state, boolean holds) {
            stated |= when(state, holds);
            return this;
        }

        public StoreAssessment build() {
            return new StoreAssessment(this);
        }

        private int states() {
            boolean silent =
                    silentMillis > Store.DISCONNECTED_MILLIS || (stated & bit(State.DOWN)) != 0;
            boolean starting = uptimeMillis <= CATCH_UP_MILLIS + HEARTBEAT_MILLIS;
            return stated
                    | when(State.TOMBSTONE, info.state() == NodeState.REMOVED)
                    | when(State.LEAVING, info.state() == NodeState.REMOVING)
                    | when(State.DOWN, silentMillis > settings.millis(Setting.MAX_STORE_DOWN_TIME))
                    | when(State.SILENT, silent)
                    | when(State.LATE, heard && !silent && silentMillis > LATE_MILLIS)
                    | when(State.UNHEARD, !heard && !silent)
                    | when(starting ? State.CATCHING_UP : State.BUSY, busy)
                    | (capacityBytes == 0 ? 0 : spaceStates());
        }

        private int spaceStates() {
            // A store that is smaller than the default reserve cannot be running with it.
            long fixed = capacityBytes > RESERVED_BYTES ? RESERVED_BYTES : 0;
            boolean full = availableBytes <= Math.max(fixed, RESERVED_RATIO * capacityBytes);
            // Without this exemption, small disks in a new cluster would be low from the start.
            boolean fresh =
                    availableBytes > NEW_STORE_AVAILABLE_BYTES && regions < NEW_STORE_REGIONS;
            double free = (double) availableBytes / capacityBytes;
            boolean low = (full || !fresh) && free < 1 - settings.ratio(Setting.LOW_SPACE_RATIO);
            return when(State.FULL, full) | when(State.LOW_SPACE, low);
        }

        private static int when(State state, boolean holds) {
            return holds ? bit(state) : 0;
        }
    }
}
