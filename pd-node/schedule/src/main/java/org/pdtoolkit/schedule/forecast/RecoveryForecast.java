package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.forecast.AffectedRegions.Action;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.Store;

/**
 * Predicts from PD's region cache which regions an unsafe recovery would repair, and which it would
 * replace with empty ones. Pass every region to {@link #add}, then call {@link #finish}.
 *
 * <p>Not thread-safe.
 */
public final class RecoveryForecast {
    private final Set<Long> failed;
    private final SiteReplication replication;
    private final Set<Long> otherSilent = new HashSet<>();
    private final RegionTally recovered = new RegionTally();
    private final RegionTally lost = new RegionTally();

    /**
     * Creates a forecast.
     *
     * @param named the failed stores; empty if the recovery is to detect them
     * @param cluster the stores before the recovery
     */
    public RecoveryForecast(Set<Long> named, Cluster cluster, ClusterStatus status) {
        failed = new HashSet<>(named);
        replication = cluster.replication();
        for (Store store : cluster.stores().all()) {
            boolean silent = status.store(store.id()).silent();
            if (store.removed() || (silent && named.isEmpty())) {
                failed.add(store.id());
            } else if (silent) {
                otherSilent.add(store.id());
            }
        }
        otherSilent.removeAll(failed);
    }

    public void add(Region region) {
        Action action = actionFor(region);
        if (action != null) {
            (action == Action.LOSE_DATA ? lost : recovered).add(region);
        }
    }

    /** Returns what the recovery would do to a region, or null if the region keeps its quorum. */
    public Action actionFor(Region region) {
        if (region.peers().stream().allMatch(peer -> peer.witness() || !survives(peer))) {
            return Action.LOSE_DATA;
        }
        return Quorum.holds(region.peers(), i -> survives(region.peers().get(i)))
                ? null
                : Action.RECOVER;
    }

    /** Returns the stores that the recovery gives up, including tombstones. */
    public Set<Long> failedStores() {
        return Set.copyOf(failed);
    }

    private boolean survives(Peer peer) {
        return !failed.contains(peer.storeId());
    }

    /**
     * Returns the result.
     *
     * @param holes the number of key ranges that no region covers
     */
    public Outcome finish(int holes) {
        List<AffectedRegions> regions = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        if (recovered.count() > 0) {
            regions.add(recovered.as(Action.RECOVER));
            warnings.add("a recovered region loses the writes that its surviving peers lack");
        }
        if (lost.count() > 0) {
            regions.add(lost.as(Action.LOSE_DATA));
        }
        if (regions.isEmpty() && holes == 0) {
            warnings.add(
                    "every region keeps its quorum, so no recovery is needed;"
                            + " 'pdctl store delete --destroyed' removes a store safely");
        }
        if (replication.enabled()) {
            warnings.add(
                    replication.summary()
                            + "; 'pdctl recover' says whether the surviving stores have all"
                            + " commits");
        }
        if (!otherSilent.isEmpty()) {
            warnings.add(
                    "the recovery would wait for %s, from which no heartbeat arrives either"
                            .formatted(Phrases.stores(otherSilent)));
        }
        List<String> unchecked = new ArrayList<>(Forecast.incompleteCache(0, holes));
        unchecked.add(
                "peers that differ from PD's region cache; the recovery asks the stores for them");
        return new Outcome(regions, warnings, unchecked, null);
    }
}
