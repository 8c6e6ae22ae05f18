package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.recovery.RecoveryRefused.Problem;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Checks that unsafe recovery knows every store that may hold data. The plans take a peer that no
 * store reports for lost, which is wrong if the store list is incomplete.
 */
record RecoveryEvidence(Cluster cluster, UnregisteredStores unregistered) {
    /**
     * Checks that the stores declared as failed are silent, that they include all unregistered
     * stores, and that a TiKV store remains to hold the regions.
     *
     * @throws RecoveryRefused otherwise
     */
    void checkRequest(Set<Long> lost) {
        List<Long> others = new ArrayList<>();
        List<Long> declared = new ArrayList<>();
        for (UnregisteredStores.Entry store : unregistered.list()) {
            if (lost.contains(store.id()) && (store.connected() || !unregistered.settled())) {
                throw new RecoveryRefused(Problem.STORE_CONNECTED, store.id());
            }
            (lost.contains(store.id()) ? declared : others).add(store.id());
        }
        for (long id : lost) {
            if (cluster.stores().get(id) == null && !declared.contains(id)) {
                throw new RecoveryRefused(Problem.STORE_UNKNOWN, id);
            }
        }
        for (Store store : cluster.stores().all()) {
            // The recovery does not ask a store that was declared destroyed for its data.
            boolean givenUp = lost.contains(store.id()) || store.info().physicallyDestroyed();
            if (givenUp && !store.removed() && !store.silent(cluster.now())) {
                throw new RecoveryRefused(Problem.STORE_CONNECTED, store.id());
            }
        }
        if (!others.isEmpty()) {
            throw new RecoveryRefused(Problem.STORES_UNREGISTERED, others);
        }
        if (cluster.stores().all().stream()
                .noneMatch(store ->
                        store.up()
                                && !store.silent(cluster.now())
                                && !store.info().tiflash()
                                && !lost.contains(store.id()))) {
            throw new RecoveryRefused(Problem.NO_SURVIVOR, 0);
        }
    }

    /**
     * Checks that every store that is not declared as failed has reported.
     *
     * @param asked the stores that take part in the recovery
     * @throws RecoveryFailure otherwise
     */
    void checkReports(Set<Long> asked, Set<Long> lost, Collection<List<PeerReport>> reports) {
        for (List<PeerReport> ofStore : reports) {
            for (PeerReport report : ofStore) {
                report.region().peers().forEach(peer -> unregistered.onPeer(peer.storeId()));
            }
        }
        List<Long> unknown = unregistered.ids();
        if (!unknown.isEmpty()) {
            throw new RecoveryFailure(
                    "PD has no record of stores "
                            + PlanFormatter.ids(unknown)
                            + ", which may hold data. Restart them, so that they register, or"
                            + " list them as failed if they are lost");
        }
        List<Long> late =
                cluster.stores().all().stream()
                        .filter(store -> !isGone(store))
                        .map(Store::id)
                        .filter(id -> !asked.contains(id) && !lost.contains(id))
                        .toList();
        if (unregistered.mayHaveLostRecords() && !late.isEmpty()) {
            throw new RecoveryFailure(
                    "stores "
                            + PlanFormatter.ids(late)
                            + " registered during the recovery and may hold data. Run the recovery"
                            + " again");
        }
    }

    static boolean isGone(Store store) {
        return store.removed() || store.info().physicallyDestroyed();
    }

    /**
     * Checks that PD knows which stores held the key ranges that no store reports. Otherwise they
     * may be on stores that have no record and are down. Only a heartbeat to this leader counts,
     * because other cached regions may be as old as the backup.
     *
     * @throws RecoveryFailure if PD may have lost records and lacks a heartbeat for some of the
     *     keys
     */
    void checkHoles(Collection<KeySpan> holes) {
        if (holes.isEmpty() || !unregistered.mayHaveLostRecords()) {
            return;
        }
        long count = holes.stream().filter(hole -> !wasReported(hole)).count();
        if (count > 0) {
            throw new RecoveryFailure(
                    "no store reports "
                            + count
                            + " key ranges, and PD does not know which stores held them, because"
                            + " it was restored or forced to a new cluster. Start every store that"
                            + " joined after the backup. Only if the data is lost, repeat the"
                            + " recovery with --disable-paranoid-check");
        }
    }

    private boolean wasReported(KeySpan hole) {
        List<KeySpan> rest = List.of(hole);
        for (Region region : cluster.regions().scan(hole, 0)) {
            if (!cluster.regions().reported(region)) {
                return false;
            }
            rest = rest.stream().flatMap(span -> span.minus(region.span()).stream()).toList();
        }
        return rest.isEmpty();
    }
}
