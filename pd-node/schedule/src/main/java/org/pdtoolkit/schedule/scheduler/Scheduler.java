package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused.Problem;

/**
 * Looks at the cluster and says which operators would improve it. {@link Schedulers} decides when.
 *
 * <p>Configuration consists of plain values: {@code Boolean}, {@code Long}, {@code Double}, {@code
 * String} and lists and maps of them in the order in which they are written. Key ranges are maps
 * with the hex texts {@code start-key} and {@code end-key}.
 *
 * <p>Thread: the owner of the cluster.
 */
public interface Scheduler {
    /** The wait while there is work: what sets the pace is the room for operators. */
    long INTERVAL_BUSY_MILLIS = 1;

    /** The shortest wait after a round that found nothing. */
    long INTERVAL_MIN_MILLIS = 10;

    /** The longest one, when there is nothing to do. */
    long INTERVAL_MAX_MILLIS = 5_000;

    SchedulerType type();

    /** Unique among the running schedulers. */
    default String name() {
        return type().text();
    }

    /**
     * One attempt; the next one may find something else, for regions are picked by chance.
     *
     * @param trail hears of every store and region that is passed over; {@link Telling} writes what
     *     a diagnosis can read
     * @return empty when there is nothing to do
     */
    List<Operator> round(Trail trail);

    /** Whether as many operators of its kind run as the configuration allows. */
    boolean limited();

    /** The wait after a round that found nothing. */
    default long nextInterval(long millis) {
        return Math.min(Math.max(millis, INTERVAL_MIN_MILLIS) * 13 / 10, INTERVAL_MAX_MILLIS);
    }

    /** The wait after a round that found something, and before the first one. */
    default long firstInterval() {
        return INTERVAL_BUSY_MILLIS;
    }

    /** By the ids of the stores; empty unless the scheduler compares how full they are. */
    default Map<Long, Standing> standings() {
        return Map.of();
    }

    /**
     * A store that a scheduler keeps free of leaders on its own judgement.
     *
     * @param cause for the log, such as "slow disk"
     */
    record Eviction(long storeId, String cause) {}

    /** Returns the current evictions. They are part of {@link #config()}. */
    default List<Eviction> evictions() {
        return List.of();
    }

    /** All that has to be kept over a change of the leader. */
    Map<String, Object> config();

    /**
     * Takes a configuration over that was kept; what is missing gets its standard.
     *
     * @throws SchedulerRefused if a value is bad; nothing has changed then
     */
    void become(Map<String, Object> config);

    /** What the API lists; null when this scheduler has no configuration page. */
    default Object shown() {
        return null;
    }

    /**
     * What a client's request makes of the configuration.
     *
     * @param answer the text for the client; null when there is none
     */
    record Change(Map<String, Object> config, String answer) {}

    /**
     * The configuration with the changes that a client wants. It is stored first, and holds from
     * {@link #become} on.
     *
     * @param input what the client sent
     * @throws SchedulerRefused if a value does not fit
     */
    default Change changed(Map<String, Object> input) {
        throw new SchedulerRefused(Problem.NOT_CONFIGURABLE);
    }

    /**
     * The configuration without one of the stores that this scheduler works on; empty when that was
     * the last one, so that the scheduler has no purpose any more.
     *
     * @throws SchedulerRefused if the store is not listed
     */
    default Map<String, Object> without(long storeId) {
        throw new SchedulerRefused(Problem.NOT_CONFIGURABLE);
    }

    /** Marks the stores that it works on, before the first round. */
    default void start() {}

    /** Takes all its marks off the stores again. */
    default void stop() {}
}
