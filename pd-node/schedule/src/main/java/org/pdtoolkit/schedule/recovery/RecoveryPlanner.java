package org.pdtoolkit.schedule.recovery;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.recovery.RecoveryPlan.Demotion;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/** Computes each store's plan for a recovery stage from the reports of all stores. */
final class RecoveryPlanner {
    private static final Epoch FIRST_EPOCH = new Epoch(1, 1);

    private final Cluster cluster;
    private final StoreLiveness survivors;
    private final ReportedRegions reported;
    private final AffectedData affected;

    RecoveryPlanner(
            Cluster cluster,
            StoreLiveness survivors,
            ReportedRegions reported,
            AffectedData affected) {
        this.cluster = cluster;
        this.survivors = survivors;
        this.reported = reported;
        this.affected = affected;
    }

    /** Returns whether the region has lost its quorum and needs a force leader. */
    private boolean lacksQuorum(Region region) {
        return !survivors.canElect(region);
    }

    /**
     * Returns the peer with the most up-to-date log. Ties prefer TiKV to TiFlash, then voters to
     * learners.
     */
    private PeerReport best(Region region) {
        Comparator<PeerReport> better =
                Comparator.comparing(PeerReport::term, Long::compareUnsigned)
                        .thenComparing(
                                report -> Math.max(report.lastIndex(), report.applied()),
                                Long::compareUnsigned)
                        .thenComparing(PeerReport::lastIndex, Long::compareUnsigned)
                        .thenComparing(PeerReport::committed, Long::compareUnsigned)
                        .thenComparing(report -> !isTiflash(report.storeId()))
                        .thenComparing(RecoveryPlanner::votes);
        return Collections.max(reported.peersOf(region.id()), better);
    }

    private static boolean votes(PeerReport report) {
        Peer peer = report.region().peerOn(report.storeId());
        return peer == null
                || switch (peer.role()) {
                    case VOTER, INCOMING_VOTER -> true;
                    case LEARNER, DEMOTING_VOTER -> false;
                };
    }

    private boolean isTiflash(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null && store.info().tiflash();
    }

    /**
     * Tombstones each TiFlash peer that would become the force leader, so that the next best peer
     * is chosen.
     */
    Plans tombstoneTiflash() {
        Plans plans = new Plans();
        for (PeerReport newest : reported.all()) {
            Region region = newest.region();
            long store = lacksQuorum(region) ? best(region).storeId() : 0;
            if (isTiflash(store)) {
                plans.of(store).tombstones.add(region.id());
                affected.add(region);
            }
        }
        return plans;
    }

    /**
     * Selects force leaders for the regions without a quorum.
     *
     * @param merging whether to select only regions that are about to commit a merge. These must be
     *     handled first: a force leader appends to its log, and after that its region can no longer
     *     be merged into the target
     */
    Plans forceLeaders(boolean merging) {
        Plans plans = new Plans();
        for (PeerReport newest : reported.all()) {
            Region region = newest.region();
            boolean helped = reported.forcedLeader(region.id()) != null;
            if (!lacksQuorum(region) || helped || (merging && !newest.merging())) {
                continue;
            }
            if (!merging && newest.merging()) {
                throw new RecoveryFailure(
                        "unexpected commit merge state of region "
                                + Long.toUnsignedString(region.id()));
            }
            PeerReport leader = best(region);
            Plans.Draft draft = plans.of(leader.storeId());
            draft.forced.add(region.id());
            draft.lostStores.addAll(survivors.lost());
            if (survivors.autoDetect()) {
                lost(leader).forEach(peer -> draft.lostStores.add(peer.storeId()));
            }
            affected.add(leader.region());
        }
        if (!plans.isEmpty()) {
            survivors.alive().forEach(id -> plans.of(id).keepsForced = true);
        }
        return plans;
    }

    private List<Peer> lost(PeerReport leader) {
        return survivors.lostOf(leader.region(), reported.orphansOf(leader.region().id()));
    }

    Plans demote() {
        Plans plans = new Plans();
        for (PeerReport newest : reported.all()) {
            long id = newest.region().id();
            PeerReport leader = lacksQuorum(newest.region()) ? reported.forcedLeader(id) : null;
            // Skip a region that has no force leader yet. Such a region results from a split that
            // the recovery has only just discovered.
            if (leader != null) {
                plans.of(leader.storeId()).demotions.add(new Demotion(id, lost(leader)));
                affected.add(leader.region());
            }
        }
        for (List<PeerReport> ofRegion : reported.byRegion()) {
            for (PeerReport report : ofRegion) {
                Region region = report.region();
                if (reported.get(region.id()) == null && lacksQuorum(region)) {
                    // Newer regions cover this region's key range, so tombstone its stale peer.
                    plans.of(report.storeId()).tombstones.add(region.id());
                    affected.add(region);
                }
            }
        }
        return plans;
    }

    /**
     * Plans new empty regions for the key ranges that no region covers.
     *
     * @param ids unused ids, two (region and peer) for each of the {@link #holes}
     * @param sure whether to create a region even if an existing peer overlaps its key range
     */
    Plans create(List<Long> ids, boolean sure) {
        Plans plans = new Plans();
        Map<KeySpan, Long> holes = reported.holes();
        if (!sure) {
            refuseOverlaps(holes);
        }
        int next = 0;
        for (Map.Entry<KeySpan, Long> hole : holes.entrySet()) {
            long store = storeFor(hole.getValue());
            Region region =
                    Region.builder(ids.get(next))
                            .span(hole.getKey())
                            .epoch(FIRST_EPOCH)
                            .peers(List.of(Peer.voter(ids.get(next + 1), store)))
                            .build();
            next += 2;
            plans.of(store).creations.add(region);
            affected.created(region);
        }
        return plans;
    }

    int holes() {
        return reported.holes().size();
    }

    private long storeFor(long neighbour) {
        if (neighbour != 0 && !isTiflash(neighbour)) {
            return neighbour;
        }
        for (long id : survivors.alive()) {
            if (!isTiflash(id)) {
                return id;
            }
        }
        throw new RecoveryFailure(
                "can't find available store(exclude tiflash) to create new region");
    }

    /**
     * Fails the recovery if an existing peer overlaps a key range that is about to get an empty
     * region, because that peer may hold the only copy of the data.
     */
    private void refuseOverlaps(Map<KeySpan, Long> holes) {
        TreeMap<Bytes, KeySpan> byStart = new TreeMap<>();
        holes.keySet().forEach(hole -> byStart.put(hole.start(), hole));
        for (List<PeerReport> ofRegion : reported.byRegion()) {
            for (PeerReport report : ofRegion) {
                Region region = report.region();
                if (!region.peers().isEmpty()
                        && (overlap(region, byStart.floorEntry(region.startKey()))
                                || overlap(region, byStart.higherEntry(region.startKey())))) {
                    throw new RecoveryFailure(
                            "Find overlap peer of region "
                                    + Long.toUnsignedString(region.id())
                                    + " on store "
                                    + Long.toUnsignedString(report.storeId())
                                    + " with newly created empty region");
                }
            }
        }
    }

    private static boolean overlap(Region region, Map.Entry<Bytes, KeySpan> hole) {
        return hole != null && hole.getValue().overlaps(region.span());
    }

    /**
     * Returns an empty plan for each store with a force leader, which makes the force leaders step
     * down.
     */
    Plans exitForceLeaders() {
        Plans plans = new Plans();
        for (List<PeerReport> ofRegion : reported.byRegion()) {
            ofRegion.stream().filter(PeerReport::forced).forEach(r -> plans.of(r.storeId()));
        }
        return plans;
    }
}
