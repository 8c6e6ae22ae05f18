package org.pdtoolkit.schedule.scheduler;

import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.operator.Operators;

/** Loads the configurations of schedulers on trial, in an empty cluster of its own. */
public final class SchedulerValidator {
    private final SchedulerMaker maker;

    public SchedulerValidator() {
        // No round runs here, so neither ids nor random numbers are drawn.
        Cluster empty = new Cluster(() -> PeerIds.NONE, () -> 0);
        maker = new SchedulerMaker(empty, new Operators(empty));
    }

    /**
     * Accepts any configuration of a scheduler that this version does not know.
     *
     * @throws SchedulerRefused if the scheduler could not start with the configuration
     */
    public void check(String name, Map<String, Object> config) {
        SchedulerType ranged = SchedulerType.SCATTER_RANGE;
        (name.startsWith(ranged.text()) ? Optional.of(ranged) : SchedulerType.of(name))
                .ifPresent(type -> maker.make(type, config));
    }
}
