package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Transfers leadership away from witnesses, which have no data to serve requests from. */
final class TransferWitnessLeader extends RangedScheduler {
    private static final int BATCH = 3;
    private static final int REGIONS_MAX = 10_000;

    private final Cluster cluster;

    /** The regions whose leader was a witness in their last heartbeat. */
    private final Set<Long> waiting = new LinkedHashSet<>();

    TransferWitnessLeader(
            Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(config);
        this.cluster = cluster;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.TRANSFER_WITNESS_LEADER;
    }

    /** Queues a region whose heartbeat shows a witness as its leader. */
    void ledByWitness(long regionId) {
        if (waiting.size() < REGIONS_MAX) {
            waiting.add(regionId);
        }
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        List<Operator> found = new ArrayList<>();
        for (Iterator<Long> next = waiting.iterator(); next.hasNext() && found.size() < BATCH; ) {
            Region region = cluster.regions().get(next.next());
            next.remove();
            if (region != null && region.leader() != null && region.leader().witness()) {
                transfer(region, skips, found);
            }
        }
        return found;
    }

    private void transfer(Region region, SkipRecorder skips, List<Operator> found) {
        List<Long> targets = new ArrayList<>();
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            boolean fit =
                    store != null
                            && !peer.witness()
                            && !peer.isLearner()
                            && !region.isPending(peer.id())
                            && region.down(peer.id()) == null;
            if (fit
                    && StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.URGENT)
                            == null) {
                targets.add(store.id());
            }
        }
        if (targets.isEmpty()) {
            skips.region(region.id(), region.leader().storeId(), Reason.REGION_NO_TARGET_STORE);
            return;
        }
        long any = targets.get(cluster.random().nextInt(targets.size()));
        try {
            found.add(
                    OperatorFactory.transferLeader(
                                    cluster,
                                    region,
                                    name(),
                                    any,
                                    targets,
                                    OperatorKind.WITNESS_LEADER)
                            .priority(Priority.URGENT));
        } catch (OperatorRefused e) {
            skips.target(region.id(), any, Reason.CREATE_OPERATOR_FAILED);
        }
    }

    @Override
    public boolean limitReached() {
        return false;
    }
}
