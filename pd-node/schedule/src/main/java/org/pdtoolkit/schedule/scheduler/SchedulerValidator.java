package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.operator.OperatorController;

/** Validates scheduler configurations by loading them into a private, empty cluster. */
public final class SchedulerValidator {
    private final SchedulerFactory maker;

    public SchedulerValidator() {
        // No scheduler ever runs in this temporary cluster, so stub out its peer id allocator and
        // its random number generator.
        Cluster empty = new Cluster(() -> PeerIds.NONE, () -> 0);
        maker = new SchedulerFactory(empty, new OperatorController(empty));
    }

    /**
     * Validates a scheduler's configuration. Any configuration of an unknown scheduler is accepted.
     *
     * @throws SchedulerRequestException if the scheduler could not start with the configuration
     */
    public void check(String name, Map<String, Object> config) {
        SchedulerType ranged = SchedulerType.SCATTER_RANGE;
        (name.startsWith(ranged.text()) ? Optional.of(ranged) : SchedulerType.of(name))
                .ifPresent(type -> maker.create(type, config));
    }

    /** Returns the configuration of a new scheduler of a type that takes no arguments. */
    public Map<String, Object> defaults(SchedulerType type) {
        return maker.create(type, maker.config(type, List.of())).config();
    }

    /**
     * Validates a client's change of the settings of such a scheduler.
     *
     * @throws SchedulerRequestException if the scheduler would reject the change
     */
    public void checkUpdate(SchedulerType type, Map<String, Object> input) {
        maker.create(type, defaults(type)).updatedConfig(input);
    }
}
