package org.pdtoolkit.schedule.replication;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * The replication mode of a cluster at one moment, and what it means for commits.
 *
 * @param enabled whether the mode is dr-auto-sync
 * @param zones the configured sites, also if the mode is majority
 * @param unaware the ids of the stores that have not acknowledged the status
 */
public record SiteReplication(boolean enabled, DrZones zones, DrStatus status, Set<Long> unaware) {
    /** Stands in for a missing status: commits may need both sites, and nothing is promised. */
    public static final DrStatus NO_STATUS = new DrStatus(DrState.SYNC_RECOVER, 0, 0, List.of());

    public static final SiteReplication MAJORITY =
            new SiteReplication(false, new DrZones("", "", "", 0, 0), NO_STATUS, Set.of());

    public SiteReplication {
        unaware = Set.copyOf(unaware);
    }

    public boolean is(DrState state) {
        return enabled && status.state() == state;
    }

    /** Returns whether the mode is dr-auto-sync, and its state is not sync. */
    public boolean degraded() {
        return enabled && !is(DrState.SYNC);
    }

    /**
     * Returns whether commits may need two sites. In sync_recover, those of a region do once it has
     * caught up.
     */
    public boolean needsBothSites() {
        return enabled && !is(DrState.ASYNC);
    }

    /** Returns whether every commit so far has met {@link #commits}. */
    public boolean bothSitesHaveCommits() {
        return is(DrState.SYNC) || is(DrState.ASYNC_WAIT);
    }

    /**
     * Returns whether TiKV sends the store no Raft messages, because the status lists only others.
     */
    public boolean cutsOff(long storeId) {
        return enabled
                && !status.availableStores().isEmpty()
                && !status.availableStores().contains(storeId);
    }

    /** Returns the store's site, or an empty string. Like TiKV, this distinguishes case. */
    public String site(StoreInfo store) {
        return store.labels().getOrDefault(zones.label(), "");
    }

    /**
     * Returns whether the available peers can commit under TiKV's group commit. Besides a majority,
     * that takes voters of two sites, or all voters. A majority is enough if all voters are in one
     * site.
     *
     * <p>Source: {@code committed_index} in raft-rs, {@code src/quorum/majority.rs}.
     *
     * @param sites returns the site of a peer by its index; empty if it has none
     */
    public static boolean commits(
            List<Peer> peers, IntFunction<String> sites, IntPredicate available) {
        return Quorum.holds(peers, available)
                && spansSites(peers, PeerRole.INCOMING_VOTER, sites, available)
                && spansSites(peers, PeerRole.DEMOTING_VOTER, sites, available);
    }

    private static boolean spansSites(
            List<Peer> peers, PeerRole side, IntFunction<String> sites, IntPredicate available) {
        Set<String> all = new HashSet<>();
        Set<String> reached = new HashSet<>();
        boolean complete = true;
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).role() == PeerRole.VOTER || peers.get(i).role() == side) {
                String site = sites.apply(i);
                all.add(site);
                if (!available.test(i)) {
                    complete = false;
                } else if (!site.isEmpty()) {
                    reached.add(site);
                }
            }
        }
        return complete || reached.size() > 1 || (all.size() == 1 && !all.contains(""));
    }

    /** Returns whether each site has a voter with data among the peers. */
    public boolean inBothSites(List<Peer> peers, LongFunction<String> siteOfStore) {
        List<String> sites =
                peers.stream()
                        .filter(peer -> !peer.isLearner() && !peer.witness())
                        .map(peer -> siteOfStore.apply(peer.storeId()))
                        .toList();
        return sites.contains(zones.primary()) && sites.contains(zones.dr());
    }

    /** Returns the state and its consequence in one line. */
    public String summary() {
        String dr = zones.name(zones.dr());
        return "dr-auto-sync is in state "
                + status.state().text()
                + ": "
                + switch (status.state()) {
                    case SYNC -> "each commit waits for both sites";
                    case ASYNC_WAIT ->
                            "writes stall until the stores have stopped waiting for " + dr;
                    case ASYNC -> dr + " may lack recent commits";
                    case SYNC_RECOVER -> dr + " is catching up, and may lack commits";
                };
    }

    /** Returns what a planned change to async risks. */
    public String asyncRisk() {
        return ("dr-auto-sync stays in state async until this maintenance ends or"
                        + " expires. If %s is lost before the state is sync again,"
                        + " commits are lost, and %s may hold partial transactions")
                .formatted(zones.name(zones.primary()), zones.name(zones.dr()));
    }
}
