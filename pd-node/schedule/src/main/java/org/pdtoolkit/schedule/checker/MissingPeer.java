package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * @param replaces the store of the Offline, down or crowded peer to replace; 0 for an additional
 *     peer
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
                missing.add(search(cluster, region, served.rule(), served.stores(), 0));
            }
            List<Store> isolated = served.isolated();
            for (Peer peer : served.peers()) {
                if (isDue(cluster, region, peer)
                        || !isolated.contains(cluster.stores().get(peer.storeId()))) {
                    missing.add(
                            search(
                                    cluster,
                                    region,
                                    served.rule(),
                                    served.stores(),
                                    peer.storeId()));
                }
            }
        }
        if (missing.stream().allMatch(peer -> peer.target != null || peer.temporary)) {
            return missing;
        }
        List<LayoutRepair.Vacancy> vacancies =
                new LayoutRepair(cluster, region, null, null).vacancies();
        return vacancies.size() < missing.size()
                ? missing
                : vacancies.stream()
                        .map(one -> search(cluster, region, one.rule(), one.others(), 0))
                        .toList();
    }

    /** Returns the search for a store that could take over a peer, or empty for an orphan. */
    public static Optional<MissingPeer> replacing(Cluster cluster, Region region, Peer peer) {
        return Replicas.fit(cluster, region).rules().stream()
                .filter(served -> served.peers().contains(peer))
                .findFirst()
                .map(served ->
                        search(cluster, region, served.rule(), served.stores(), peer.storeId()));
    }

    /** Returns whether a peer must be replaced, because its store is leaving or down. */
    static boolean isDue(Cluster cluster, Region region, Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        return store == null
                || !store.up()
                || (Replicas.lost(cluster, region, peer)
                        && !RepairHold.holds(cluster, region, peer));
    }

    private static MissingPeer search(
            Cluster cluster, Region region, Rule rule, List<Store> stores, long replaces) {
        Map<Long, Reason> skipped = new TreeMap<>(Long::compareUnsigned);
        StorePicker picker =
                new StorePicker(
                        cluster,
                        region,
                        rule,
                        false,
                        storeId -> 0,
                        RuleChecker.NAME,
                        (by, reason, regionId, storeId) -> skipped.put(storeId, reason));
        StorePicker.Pick pick =
                replaces == 0 ? picker.toAdd(stores) : picker.toReplace(stores, replaces);
        return new MissingPeer(
                rule,
                replaces,
                pick.store(),
                pick.temporarilyUnavailable(),
                pick.waitMillis(),
                Collections.unmodifiableMap(skipped));
    }
}
