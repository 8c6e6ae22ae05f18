package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.SwitchWitnesses;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.StoreAssessment;

/** The inputs of the checks other than the regions: stores and running operators. Immutable. */
public final class ClusterFacts {
    private final List<StoreHealth> stores;
    private final Map<Long, StoreHealth> byId = new HashMap<>();
    private final Map<Long, List<Step>> steps;
    private final Set<Long> unknownOperators;
    private final SiteReplication replication;
    private final List<Rule> rules;

    /**
     * Creates the facts.
     *
     * @param steps the remaining steps of each running operator, by region id
     * @param unknownOperators the ids of regions whose operator could not be parsed
     */
    public ClusterFacts(
            Collection<StoreHealth> stores,
            Map<Long, List<Step>> steps,
            Set<Long> unknownOperators) {
        this(stores, steps, unknownOperators, SiteReplication.MAJORITY, List.of());
    }

    private ClusterFacts(
            Collection<StoreHealth> stores,
            Map<Long, List<Step>> steps,
            Set<Long> unknownOperators,
            SiteReplication replication,
            Collection<Rule> rules) {
        this.rules = List.copyOf(rules);
        this.replication = replication;
        this.stores = List.copyOf(stores);
        this.steps = new HashMap<>(steps);
        this.unknownOperators = Set.copyOf(unknownOperators);
        stores.forEach(store -> byId.put(store.id(), store));
    }

    /**
     * Returns these facts under a replication mode.
     *
     * @param placement supplies the placement rules, which only dr-auto-sync needs
     */
    public ClusterFacts with(SiteReplication mode, Supplier<Collection<Rule>> placement) {
        return new ClusterFacts(
                stores,
                steps,
                unknownOperators,
                mode,
                mode.enabled() ? placement.get() : List.of());
    }

    List<Rule> rules() {
        return rules;
    }

    SiteReplication replication() {
        return replication;
    }

    List<StoreHealth> stores() {
        return stores;
    }

    boolean hasStore(long id) {
        return byId.containsKey(id);
    }

    /** Returns whether every healthy voter on the store counts toward its quorum. */
    boolean alwaysVotes(StoreHealth store) {
        return Availability.of(store.assessment().voteObstacle()) == Availability.UP
                && !replication.cutsOff(store.id());
    }

    boolean hasOperator(Region region) {
        return (!steps.isEmpty() && steps.containsKey(region.id())) || hasUnknownOperator(region);
    }

    boolean hasUnknownOperator(Region region) {
        return !unknownOperators.isEmpty() && unknownOperators.contains(region.id());
    }

    /**
     * Returns the region's current configuration, followed by the configuration after each
     * remaining step of its operator. A store may stop at any of them.
     */
    List<Configuration> configurations(Region region) {
        Configuration current = current(region);
        List<Step> remaining = steps.isEmpty() ? null : steps.get(region.id());
        if (remaining == null) {
            return List.of(current);
        }
        List<Configuration> all = new ArrayList<>(List.of(current));
        // A step that copies data finishes only when its peers have caught up.
        List<Long> caughtUp = new ArrayList<>();
        Region then = region;
        for (Step step : remaining) {
            if (step instanceof AddLearner add) {
                caughtUp.add(add.peer().storeId());
            } else if (step instanceof SwitchWitnesses change) {
                change.peers().stream()
                        .filter(peer -> !peer.witness())
                        .forEach(peer -> caughtUp.add(peer.storeId()));
            }
            if (!step.finished(then)) {
                then = after(then, step);
                all.add(configuration(region, then.peers(), caughtUp));
            }
        }
        return all;
    }

    Configuration current(Region region) {
        return configuration(region, region.peers(), List.of());
    }

    private static Region after(Region region, Step step) {
        List<Peer> peers = new ArrayList<>();
        for (Peer peer : Hazards.after(region, step.command(region, true)).peers()) {
            // Only SwitchWitnesses changes the witness flag of an existing peer. PD's description
            // of the other steps omits the flag.
            Peer before = region.peerOn(peer.storeId());
            boolean witness = before == null ? peer.witness() : before.witness();
            if (step instanceof SwitchWitnesses change) {
                for (Peer switched : change.peers()) {
                    witness = switched.storeId() == peer.storeId() ? switched.witness() : witness;
                }
            }
            peers.add(new Peer(peer.id(), peer.storeId(), peer.role(), witness));
        }
        return region.toBuilder().peers(peers).build();
    }

    private Configuration configuration(Region region, List<Peer> peers, List<Long> caughtUp) {
        StoreHealth[] hosts = new StoreHealth[peers.size()];
        Availability[] states = new Availability[peers.size()];
        for (int i = 0; i < hosts.length; i++) {
            Peer peer = peers.get(i);
            hosts[i] = store(peer.storeId());
            states[i] = Availability.of(hosts[i].voteObstacle(region.id()));
            if (states[i].storeUp() && replication.cutsOff(peer.storeId())) {
                states[i] = Availability.CUT_OFF;
            }
            if (states[i] == Availability.UP
                    && !region.healthy()
                    && !caughtUp.contains(peer.storeId())) {
                if (region.down(peer.id()) != null) {
                    states[i] = Availability.PEER_DOWN;
                } else if (region.isPending(peer.id())) {
                    states[i] = Availability.PEER_PENDING;
                }
            }
        }
        return new Configuration(peers, hosts, states);
    }

    private StoreHealth store(long id) {
        StoreHealth store = byId.get(id);
        return store != null
                ? store
                : new StoreHealth(StoreAssessment.unregistered(id), Long.MAX_VALUE, null);
    }
}
