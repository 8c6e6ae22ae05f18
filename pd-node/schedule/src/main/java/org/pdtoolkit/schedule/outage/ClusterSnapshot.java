package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * The PD leader's stores, operators and regions at one moment.
 *
 * <p>Create it on the "regions" thread, which takes no time per region. The checks scan all regions
 * and can run on any thread.
 */
public final class ClusterSnapshot {

    private final ClusterFacts facts;
    private final RegionReader regions;
    private final List<String> locationLabels;

    /**
     * Takes a snapshot.
     *
     * @param mayStop the ids of stores that may stop at any moment, besides those in maintenance
     */
    public ClusterSnapshot(
            Cluster cluster,
            OperatorController operators,
            MaintenanceTracker returns,
            Collection<Long> mayStop) {
        List<StoreHealth> stores = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            StoreAssessment known = cluster.assess(store);

            stores.add(
                    new StoreHealth(
                            mayStop.contains(store.id()) ? known.with(State.MAINTENANCE) : known,
                            store.hasHeartbeatInTerm()
                                    ? cluster.now() - store.lastContact()
                                    : known.silentMillis(),
                            known.is(State.CATCHING_UP) ? returns.unconfirmed(store) : null));
        }
        Map<Long, List<Step>> steps = new HashMap<>();
        for (Operator operator : operators.running()) {
            List<Step> all = operator.steps();
            steps.put(operator.regionId(), all.subList(operator.currentStep(), all.size()));
        }
        facts =
                new ClusterFacts(stores, steps, Set.of())
                        .with(cluster.replication(), cluster.rules()::all);
        regions = cluster.regions().snapshot();
        locationLabels = cluster.settings().strings(Setting.LOCATION_LABELS);
    }

    /** Returns whether the stores may stop together, judging by the heartbeats so far. */
    public OutageVerdict okToStop(Collection<Long> stores) {
        return okToStop(stores, Long.MAX_VALUE);
    }

    /** Like {@link #okToStop(Collection)}, and fills {@link OutageVerdict#unconfirmed}. */
    public OutageVerdict okToStop(Collection<Long> stores, long heardWithinMillis) {
        OutageCheck check = new OutageCheck(facts, stores, heardWithinMillis);
        check.addInAnyOrder(regions);
        return check.verdict();
    }

    /** Returns the failures that all regions survive. */
    public FaultTolerance tolerance() {
        ToleranceCheck check = new ToleranceCheck(facts, locationLabels);
        check.addInAnyOrder(regions);
        return check.result();
    }
}
