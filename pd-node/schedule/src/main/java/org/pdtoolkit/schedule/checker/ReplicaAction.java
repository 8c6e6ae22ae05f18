package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;

/** PD's name and switch for each kind of repair while placement rules are disabled. */
enum ReplicaAction {
    PROMOTE("promote-learner", null),
    MAKE_UP("make-up-replica", Setting.ENABLE_MAKE_UP_REPLICA),
    REPLACE_DOWN("replace-down-replica", Setting.ENABLE_REMOVE_DOWN_REPLICA),
    REMOVE_DOWN("remove-extra-down-replica", Setting.ENABLE_REMOVE_DOWN_REPLICA),
    REPLACE_OFFLINE("replace-offline-replica", Setting.ENABLE_REPLACE_OFFLINE_REPLICA),
    REMOVE_OFFLINE("remove-extra-offline-replica", Setting.ENABLE_REPLACE_OFFLINE_REPLICA),
    REMOVE_EXTRA("remove-extra-replica", Setting.ENABLE_REMOVE_EXTRA_REPLICA),
    RELOCATE("move-to-better-location", Setting.ENABLE_LOCATION_REPLACEMENT);

    private final String description;
    private final Setting enabledBy;

    ReplicaAction(String description, Setting enabledBy) {
        this.description = description;
        this.enabledBy = enabledBy;
    }

    /** Returns whether the repair may run. With placement rules, the switches have no effect. */
    boolean enabled(Cluster cluster) {
        return cluster.rulesEnabled() || enabledBy == null || cluster.settings().enabled(enabledBy);
    }

    /** Returns a repair as PD presents it, or null if it is null or its switch is off. */
    static Operator apply(Cluster cluster, Region region, Operator repair) {
        if (repair == null || cluster.rulesEnabled()) {
            return repair;
        }
        ReplicaAction action = of(cluster, region, repair);
        if (action != PROMOTE) {
            repair.addKind(OperatorKind.REPLICA);
        }
        if (action != PROMOTE && action != REMOVE_EXTRA && action != RELOCATE) {
            repair.priority(Priority.HIGH);
        }
        return action.enabled(cluster) ? repair.description(action.description) : null;
    }

    private static ReplicaAction of(Cluster cluster, Region region, Operator repair) {
        boolean adds = false;
        Peer removed = null;
        for (Step step : repair.steps()) {
            adds |= step instanceof AddLearner;
            removed = step instanceof RemovePeer remove ? remove.peer() : removed;
        }
        if (removed == null) {
            return adds ? MAKE_UP : PROMOTE;
        }
        if (Replicas.lost(cluster, region, removed)) {
            return adds ? REPLACE_DOWN : REMOVE_DOWN;
        }
        if (MissingPeer.isDue(cluster, region, removed)) {
            return adds ? REPLACE_OFFLINE : REMOVE_OFFLINE;
        }
        return adds ? RELOCATE : REMOVE_EXTRA;
    }
}
