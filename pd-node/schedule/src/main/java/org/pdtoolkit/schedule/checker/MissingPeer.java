package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.RegionFit.RuleFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * A peer that a region needs, with the result of the checkers' search for a target store. For
 * diagnosis: the search ignores schedule limits and halts, and changes nothing.
 *
 * @param replaces the store of the Offline or down peer to replace; 0 for an additional peer
 * @param target the selected store, or null if there is none
 * @param temporary whether a suitable store exists but is busy, throttled or disconnected
 * @param waitMillis if the peer waits for a better store although another could take it, the time
 *     after which it stops waiting; otherwise 0
 * @param skipped the reason why each store was skipped, by store id
 */
public record MissingPeer(
        Rule rule,
        long replaces,
        Store target,
        boolean temporary,
        long waitMillis,
        Map<Long, Reason> skipped) {

    /** Returns the peers to add or replace: per rule, one additional peer and each replacement. */
    public static List<MissingPeer> of(Cluster cluster, Region region) {
        List<MissingPeer> missing = new ArrayList<>();
        RegionFit fit = Replicas.fit(cluster, region);
        for (RuleFit served : fit.rules()) {
            if (Replicas.lacksPeer(cluster, region, fit, served)) {
                missing.add(search(cluster, region, served, 0));
            }
            for (Peer peer : served.peers()) {
                Store store = cluster.stores().get(peer.storeId());
                boolean down = Replicas.lost(cluster, region, peer);
                if (!store.up() || (down && !RepairHold.holds(cluster, region, peer))) {
                    missing.add(search(cluster, region, served, store.id()));
                }
            }
        }
        return missing;
    }

    private static MissingPeer search(
            Cluster cluster, Region region, RuleFit served, long replaces) {
        Map<Long, Reason> skipped = new TreeMap<>(Long::compareUnsigned);
        StorePicker picker =
                new StorePicker(
                        cluster,
                        region,
                        served.rule(),
                        false,
                        storeId -> 0,
                        RuleChecker.NAME,
                        (by, reason, regionId, storeId) -> skipped.put(storeId, reason));
        StorePicker.Pick pick =
                replaces == 0
                        ? picker.toAdd(served.stores())
                        : picker.toReplace(served.stores(), replaces);
        return new MissingPeer(
                served.rule(),
                replaces,
                pick.store(),
                pick.temporarilyUnavailable(),
                pick.waitMillis(),
                Collections.unmodifiableMap(skipped));
    }
}
