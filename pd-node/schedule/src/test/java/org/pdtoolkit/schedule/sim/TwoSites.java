package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.DrAutoSync;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.StoreInfo;

/** Adds dr-auto-sync to a {@link SimWorld}: PD's real state machine, and TiKV's side of it. */
final class TwoSites {
    static final String EAST = "z0";
    static final String WEST = "z1";
    private static final DrZones ZONES = new DrZones("zone", EAST, WEST, 25_000, 0);
    private static final DrStatus FIRST = new DrStatus(DrState.SYNC, 1, 0, List.of());

    private final SimWorld world;
    private final Map<Long, String> sites = new TreeMap<>();

    /** The status in the response to each store's last heartbeat, and in the request. */
    private final Map<Long, DrStatus> received = new HashMap<>();

    private final Map<Long, DrStatus> acknowledged = new HashMap<>();

    private DrStatus status = FIRST;

    /** A voter's last log index, and its commit group; an empty string for none. */
    private record Match(int index, String group) {}

    TwoSites(SimWorld world, Collection<StoreInfo> stores) {
        this.world = world;
        stores.forEach(store -> sites.put(store.id(), store.label("zone")));
        world.commits = region -> commits(region, peer -> !region.isPending(peer.id()));
    }

    /** Returns the voters that a site has of 3 or 5. */
    static int voters(String site, int replicas) {
        return replicas / 2 + (site.equals(EAST) ? 1 : 0);
    }

    static void setRules(Cluster cluster, int replicas) {
        Rule east =
                Rule.of("pd", "default", Rule.Role.VOTER, voters(EAST, replicas))
                        .withConstraints(LabelConstraint.in("zone", EAST));
        Rule west =
                Rule.of("pd", "west", Rule.Role.FOLLOWER, voters(WEST, replicas))
                        .withConstraints(LabelConstraint.in("zone", WEST));
        cluster.rules(cluster.rules().with(Map.of(east.key(), east, west.key(), west), Map.of()));
    }

    /** Checks that a new eviction turns to the site of the followers only as a last resort. */
    static void checkEvictions(Scheduling pd) {
        Cluster cluster = pd.cluster();
        for (Operator operator : pd.operators().running()) {
            if (operator.createdAt() == cluster.now()
                    && operator.steps().get(0) instanceof TransferLeader transfer
                    && transfer.any().stream().map(cluster::site).anyMatch(WEST::equals)) {
                Region region = cluster.regions().get(operator.regionId());
                assertTrue(
                        region.peers().stream()
                                .filter(peer ->
                                        peer.canLead()
                                                && !cluster.site(peer.storeId()).equals(WEST))
                                .filter(peer ->
                                        !region.isPending(peer.id())
                                                && region.down(peer.id()) == null)
                                .allMatch(peer ->
                                        cluster.assess(peer.storeId()).leaderObstacle() != null),
                        operator::toString);
            }
        }
    }

    DrState state() {
        return status.state();
    }

    void onHeartbeat(long store) {
        acknowledged.put(store, received.getOrDefault(store, FIRST));
        received.put(store, status);
    }

    /** Runs PD's check of the state, and cuts off the stores that the status does not list. */
    void tick(Cluster pd) {
        long now = pd.now();
        DrAutoSync.decide(
                        mode(),
                        pd.stores().all(),
                        pd.rules().all(),
                        () ->
                                world.regions.values().stream()
                                        .allMatch(region -> caughtUp(region.report(now))),
                        store -> pd.assess(store).presumedDown(),
                        now,
                        now)
                .ifPresent(move -> status = move.status(status.id() + 1, now));
        pd.replication(mode());
        world.cutOff.clear();
        if (!status.availableStores().isEmpty()) {
            world.cutOff.addAll(sites.keySet());
            world.cutOff.removeAll(status.availableStores());
        }
        for (SimulatedRegion region : world.regions.values()) {
            if (world.cutOff.contains(region.leader()) && region.quorum(now)) {
                world.leadAny(region);
            }
        }
    }

    private SiteReplication mode() {
        Set<Long> unaware = new HashSet<>(sites.keySet());
        unaware.removeIf(id -> status.equals(acknowledged.get(id)));
        return new SiteReplication(true, ZONES, status, unaware);
    }

    private boolean caughtUp(Region region) {
        return region.peers().stream()
                        .filter(peer -> !peer.isLearner() && !region.isPending(peer.id()))
                        .map(peer -> sites.get(peer.storeId()))
                        .distinct()
                        .count()
                > 1;
    }

    /** Returns whether a new entry commits, whichever of the peers that append it is the leader. */
    boolean commits(Region region, Predicate<Peer> appends) {
        boolean groupCommit =
                region.peers().stream()
                        .filter(peer -> !peer.isLearner())
                        .filter(appends)
                        .anyMatch(peer ->
                                received.getOrDefault(peer.storeId(), FIRST).state()
                                        != DrState.ASYNC);
        for (PeerRole side : List.of(PeerRole.INCOMING_VOTER, PeerRole.DEMOTING_VOTER)) {
            List<Match> matches =
                    region.peers().stream()
                            .filter(peer -> peer.role() == PeerRole.VOTER || peer.role() == side)
                            .map(peer ->
                                    new Match(
                                            appends.test(peer) ? 1 : 0, sites.get(peer.storeId())))
                            .sorted(Comparator.comparingInt(Match::index).reversed())
                            .toList();
            if (committedIndex(matches, groupCommit) == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Computes on log indexes, as {@code committed_index} of raft-rs does, and shares no code with
     * PD's check.
     */
    private static int committedIndex(List<Match> descending, boolean groupCommit) {
        Match quorum = descending.get(descending.size() / 2);
        if (!groupCommit) {
            return quorum.index();
        }
        Set<String> groups = new HashSet<>(Set.of(quorum.group()));
        for (Match match : descending) {
            groups.add(match.group());
            if (groups.size() > (groups.contains("") ? 2 : 1)) {
                return Math.min(match.index(), quorum.index());
            }
        }
        return (groups.contains("") ? descending.getLast() : quorum).index();
    }
}
