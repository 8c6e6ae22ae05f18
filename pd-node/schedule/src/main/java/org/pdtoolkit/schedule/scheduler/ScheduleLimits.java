package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.option.Setting;

/** Checks the number of running operators against the schedule limits. */
final class ScheduleLimits {
    private ScheduleLimits() {}

    static boolean leaders(Cluster cluster, Operators operators) {
        return reached(cluster, operators, Kind.LEADER, Setting.LEADER_SCHEDULE_LIMIT);
    }

    static boolean regions(Cluster cluster, Operators operators) {
        return reached(cluster, operators, Kind.REGION, Setting.REGION_SCHEDULE_LIMIT);
    }

    static boolean reached(Cluster cluster, Operators operators, Kind kind, Setting limit) {
        return operators.count(kind) >= cluster.settings().count(limit);
    }
}
