package org.pdtoolkit.ctl.model;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * The regions that lack a quorum of voters on live stores.
 *
 * <p>Such a region has no leader and sends no heartbeats, so its {@code down_peers} are stale. The
 * verdict therefore rests on store heartbeats and on the peers that PD last heard of. A store in
 * state {@link StoreLiveness.State#UNKNOWN} counts as alive; see {@link #settled}.
 *
 * <p>Only the regions of dead stores are read, so a healthy cluster costs no further request. With
 * the parameter {@code distinct}, pd-node returns one region for each placement of peers, and with
 * {@code also} it covers all dead stores at once. An original PD ignores both and returns all
 * regions of the store, which are streamed.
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

    /** About 500 stores. A longer request might be refused. */
    private static final int QUERY_CHARS_MAX = 7_000;

    /** Reads the stores, and the regions of those that are dead. */
    public static RegionQuorum read(PdClient client) {
        return read(client, StoreLiveness.read(client));
    }

    /** Reads the regions of the dead and the stalled stores. */
    public static RegionQuorum read(PdClient client, StoreLiveness stores) {
        List<Long> scanned = new ArrayList<>();
        Tally all = new Tally();
        List<Long> dead =
                stores.states().keySet().stream()
                        .filter(id -> stores.dead(id) || stores.stopped(id))
                        .filter(id -> stores.get(id).regionCount() > 0)
                        .toList();
        for (long store : dead) {
            String id = Long.toUnsignedString(store);
            String others =
                    !scanned.isEmpty() || client.connection().transport() != null
                            ? ""
                            : dead.stream()
                                    .skip(1)
                                    .map(other -> "&also=" + Long.toUnsignedString(other))
                                    .collect(Collectors.joining());
            Tally[] one = new Tally[1];
            client.read(
                    "get the regions of store " + id,
                    RegionApi.OF_STORE
                            .at(id)
                            .query("distinct" + (others.length() > QUERY_CHARS_MAX ? "" : others)),
                    body -> one[0] = scan(body, stores, scanned));
            all.add(one[0]);
            scanned.add(store);
            if (one[0].coversAllStores) {
                break;
            }
        }
        return new RegionQuorum(
                stores, all.lost, all.degraded, List.copyOf(all.examples), List.copyOf(all.failed));
    }

    private static boolean hasQuorum(Region region, StoreLiveness stores) {
        List<Peer> peers = region.peers();
        if (peers.isEmpty()) {
            throw InvalidJsonException.missing("peers");
        }
        return !RegionHealth.lacksQuorum(peers, i -> stores.stopped(peers.get(i).storeId()));
    }

    /** Returns false while a new PD leader still waits for the first heartbeat of a store. */
    public boolean settled() {
        return stores.in(StoreLiveness.State.UNKNOWN).isEmpty();
    }

    /** Counts the regions in a list, except those with a peer on a store scanned before. */
    private static Tally scan(InputStream body, StoreLiveness stores, List<Long> scanned)
            throws IOException {
        Tally tally = new Tally();
        RegionApi.Regions counts =
                RegionScan.parse(
                        body,
                        (region, count) -> {
                            if (region.peers().stream()
                                    .noneMatch(p -> scanned.contains(p.storeId()))) {
                                tally.add(region, count, stores);
                            }
                        });
        tally.coversAllStores = counts.stores() != null;
        return tally;
    }

    private static final class Tally {
        private long lost;
        private long degraded;
        private boolean coversAllStores;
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
