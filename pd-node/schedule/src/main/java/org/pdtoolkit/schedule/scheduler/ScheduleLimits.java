package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;

/** Checks the number of running operators against the schedule limits. */
final class ScheduleLimits {
    private ScheduleLimits() {}

    static boolean leaders(Cluster cluster, OperatorController operators) {
        return reached(cluster, operators, OperatorKind.LEADER, Setting.LEADER_SCHEDULE_LIMIT);
    }

    static boolean regions(Cluster cluster, OperatorController operators) {
        return reached(cluster, operators, OperatorKind.REGION, Setting.REGION_SCHEDULE_LIMIT);
    }

    static boolean reached(
            Cluster cluster, OperatorController operators, OperatorKind kind, Setting limit) {
        return operators.count(kind) >= cluster.settings().count(limit);
    }
}
