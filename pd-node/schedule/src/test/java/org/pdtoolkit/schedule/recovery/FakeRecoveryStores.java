package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/**
 * Fake stores that execute recovery plans as TiKV does: a force leader brings the other peers up to
 * date, and a region that still has a quorum needs no recovery.
 */
final class FakeRecoveryStores {
    /** The peers by store id, then by region id. */
    final Map<Long, Map<Long, PeerReport>> peers = new TreeMap<>();

    private final Map<Long, Long> steps = new HashMap<>();

    /** Adds a peer to a store, with that peer's view of its region. */
    void put(long store, Region region, long term, long index) {
        peers.computeIfAbsent(store, id -> new TreeMap<>())
                .put(
                        region.id(),
                        new PeerReport(store, region, term, index, index, index, false, false));
    }

    void lose(long store) {
        peers.remove(store);
    }

    /** Sends one heartbeat from each store. */
    void heartbeats(UnsafeRecovery recovery) {
        for (long store : List.copyOf(peers.keySet())) {
            Long step = steps.remove(store);
            List<PeerReport> report = step == null ? null : List.copyOf(peers.get(store).values());
            RecoveryPlan plan = recovery.onStoreHeartbeat(store, step == null ? 0 : step, report);
            if (plan != null) {
                carryOut(store, plan);
                steps.put(store, plan.step());
            }
        }
    }

    private void carryOut(long store, RecoveryPlan plan) {
        Map<Long, PeerReport> own = peers.get(store);
        plan.tombstones().forEach(own::remove);
        for (Region region : plan.creations()) {
            put(store, region, 5, 5);
        }
        boolean empty =
                plan.tombstones().isEmpty()
                        && plan.creations().isEmpty()
                        && plan.demotions().isEmpty()
                        && plan.force() == null;
        if (empty) {
            own.replaceAll((id, peer) -> with(peer, peer.region(), false));
        }
        if (plan.force() != null) {
            plan.force().regionIds().forEach(id -> lead(store, id, own.get(id).region()));
        }
        for (RecoveryPlan.Demotion demotion : plan.demotions()) {
            Region region = own.get(demotion.regionId()).region();
            List<Peer> changed = new ArrayList<>();
            for (Peer peer : region.peers()) {
                boolean lost = demotion.lost().contains(peer);
                changed.add(lost ? peer.as(PeerRole.LEARNER) : peer);
            }
            Epoch epoch = region.epoch();
            lead(
                    store,
                    region.id(),
                    region.toBuilder()
                            .peers(changed)
                            .epoch(new Epoch(epoch.version(), epoch.confVer() + 1))
                            .build());
        }
    }

    /**
     * Replicates the force leader's state to the region's other peers, and deletes peers that are
     * not in the force leader's peer list.
     */
    private void lead(long leader, long id, Region region) {
        long term = 1 + peers.get(leader).get(id).term();
        for (Map.Entry<Long, Map<Long, PeerReport>> store : peers.entrySet()) {
            if (store.getValue().containsKey(id) && region.peerOn(store.getKey()) != null) {
                put(store.getKey(), region, term, 100);
            }
        }
        peers.get(leader).computeIfPresent(id, (key, peer) -> with(peer, region, true));
    }

    private static PeerReport with(PeerReport peer, Region region, boolean forced) {
        return new PeerReport(
                peer.storeId(),
                region,
                peer.term(),
                peer.lastIndex(),
                peer.committed(),
                peer.applied(),
                forced,
                false);
    }

    /** Returns all existing peers. */
    Collection<PeerReport> all() {
        return peers.values().stream().flatMap(own -> own.values().stream()).toList();
    }
}
