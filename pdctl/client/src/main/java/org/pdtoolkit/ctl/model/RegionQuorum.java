package org.pdtoolkit.ctl.model;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;

/**
 * The regions that lack a quorum of voters on live stores.
 *
 * <p>Such a region has no leader and sends no heartbeats, so its {@code down_peers} are stale. The
 * verdict therefore rests on store heartbeats and on the peers that PD last heard of. A store in
 * state {@link StoreLiveness.State#UNKNOWN} counts as alive; see {@link #settled}.
 *
 * <p>Only the regions of dead stores are read, so a healthy cluster costs no further request. With
 * the parameter {@code distinct}, pd-node returns one region for each placement of peers. An
 * original PD ignores the parameter and returns all regions of the store, which are streamed.
 *
 * @param lost the number of regions without a quorum
 * @param degraded the number of regions that have a quorum and a peer on a dead store
 * @param examples the ids of up to five regions without a quorum
 * @param failedStores the dead stores that hold voters of regions without a quorum, ascending
 */
public record RegionQuorum(
        StoreLiveness stores,
        long lost,
        long degraded,
        List<Long> examples,
        List<Long> failedStores) {
    private static final int EXAMPLES_MAX = 5;

    /** Reads the stores, and the regions of those that are dead. */
    public static RegionQuorum read(PdClient client) {
        return read(client, StoreLiveness.read(client));
    }

    /** Reads the regions of the dead stores. */
    public static RegionQuorum read(PdClient client, StoreLiveness stores) {
        List<Long> scanned = new ArrayList<>();
        Tally all = new Tally();
        for (long store : stores.states().keySet()) {

            if (stores.dead(store) && stores.get(store).regionCount() > 0) {
                Tally[] one = new Tally[1];
                client.read(
                        "get the regions of store " + Long.toUnsignedString(store),
                        "/pd/api/v1/regions/store/" + Long.toUnsignedString(store) + "?distinct",
                        body -> one[0] = scan(body, stores, scanned));
                all.add(one[0]);
                scanned.add(store);
            }
        }
        return new RegionQuorum(
                stores, all.lost, all.degraded, List.copyOf(all.examples), List.copyOf(all.failed));
    }

    /**
     * Returns whether a majority of a region's voters is on stores that are not dead. In joint
     * consensus, both the old and the new voters need a majority.
     */
    private static boolean hasQuorum(Region region, StoreLiveness stores) {
        List<Peer> peers = region.peers();
        return peers.isEmpty() || Quorum.holds(peers, i -> !stores.stopped(peers.get(i).storeId()));
    }

    /** Returns false while a new PD leader still waits for the first heartbeat of a store. */
    public boolean settled() {
        return stores.in(StoreLiveness.State.UNKNOWN).isEmpty();
    }

    /** Counts the regions in a list, except those with a peer on a store scanned before. */
    private static Tally scan(InputStream body, StoreLiveness stores, List<Long> scanned)
            throws IOException {
        Tally tally = new Tally();
        RegionScan.parse(
                body,
                (region, count) -> {
                    if (region.peers().stream().noneMatch(p -> scanned.contains(p.storeId()))) {
                        tally.add(region, count, stores);
                    }
                });
        return tally;
    }

    private static final class Tally {
        private long lost;
        private long degraded;
        private final List<Long> examples = new ArrayList<>();
        private final SortedSet<Long> failed = new TreeSet<>(Long::compareUnsigned);

        void add(Region region, long count, StoreLiveness stores) {
            if (hasQuorum(region, stores)) {
                degraded += count;
                return;
            }
            lost += count;
            addExample(region.id());
            for (Peer peer : region.peers()) {
                if (!peer.isLearner() && stores.stopped(peer.storeId())) {
                    failed.add(peer.storeId());
                }
            }
        }

        void add(Tally other) {
            lost += other.lost;
            degraded += other.degraded;
            other.examples.forEach(this::addExample);
            failed.addAll(other.failed);
        }

        private void addExample(long region) {
            if (examples.size() < EXAMPLES_MAX) {
                examples.add(region);
            }
        }
    }
}
