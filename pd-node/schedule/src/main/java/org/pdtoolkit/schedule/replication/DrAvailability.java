package org.pdtoolkit.schedule.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * The availability of the two zones, derived from store states and placement rules.
 *
 * @param bothVote whether every region is guaranteed a live voter in each zone
 * @param majority whether every region is guaranteed a live majority of its voters
 * @param primaryUp the ids of the primary zone's stores that are up, sorted
 */
public record DrAvailability(boolean bothVote, boolean majority, List<Long> primaryUp) {
    public DrAvailability {
        primaryUp = List.copyOf(primaryUp);
    }

    /** The stores of one zone. */
    private record Zone(List<StoreInfo> up, List<StoreInfo> down) {
        /**
         * Returns how many of the placement rule's voters are guaranteed to be on live stores of
         * this zone, assuming the worst-case placement.
         */
        int votersUp(Rule rule) {
            int mayHold = allowed(up, rule);
            int lost = allowed(down, rule);
            return Math.min(Math.max(rule.count() - lost, 0), mayHold);
        }

        private static int allowed(List<StoreInfo> stores, Rule rule) {
            return (int)
                    stores.stream()
                            .filter(store -> LabelConstraint.allMatch(store, rule.constraints()))
                            .count();
        }
    }

    /**
     * Returns whether every store of the two zones is known to be up or down. Just after a PD
     * leader election, the state of a store that has not sent a heartbeat yet is unknown, and
     * guessing it could cause a wrong DR state transition.
     */
    public static boolean known(Collection<Store> stores, DrZones places, long now) {
        List<String> zones = List.of(places.primary(), places.dr());
        return stores.stream()
                .filter(store -> !store.removed() && !isDown(store, places, now))
                .filter(store -> zones.contains(store.info().label(places.label())))
                .allMatch(store -> store.hasHeartbeatInTerm() || !store.inherited());
    }

    /**
     * Computes the availability, considering only the rules that cover all keys.
     *
     * @param now the current time in monotonic milliseconds, on the same clock as the store
     *     heartbeats
     */
    public static DrAvailability of(
            Collection<Store> stores, Collection<Rule> rules, DrZones places, long now) {
        Set<Long> down =
                stores.stream()
                        .filter(store -> isDown(store, places, now))
                        .map(Store::id)
                        .collect(Collectors.toSet());
        return assuming(down, stores.stream().map(Store::info).toList(), rules, places);
    }

    private static boolean isDown(Store store, DrZones places, long now) {
        return store.silentMillis(now) >= places.waitStoreMillis();
    }

    /** Computes the availability if exactly the stores in {@code down} are down. */
    public static DrAvailability assuming(
            Set<Long> down, Collection<StoreInfo> stores, Collection<Rule> rules, DrZones places) {
        Zone primary = zoneStores(stores, places, places.primary(), down);
        Zone dr = zoneStores(stores, places, places.dr(), down);
        boolean primaryVotes = false;
        boolean drVotes = false;
        int voters = 0;
        int up = 0;
        for (Rule rule : rules) {
            if (rule.role() == Rule.Role.LEARNER
                    || !rule.span().start().isEmpty()
                    || !rule.span().end().isEmpty()) {
                continue;
            }
            int upInPrimary = primary.votersUp(rule);
            int upInDr = dr.votersUp(rule);
            primaryVotes |= upInPrimary > 0;
            drVotes |= upInDr > 0;
            voters += rule.count();
            up += Math.min(upInPrimary + upInDr, rule.count());
        }
        return new DrAvailability(
                primaryVotes && drVotes,
                up * 2 > voters,
                primary.up().stream().map(StoreInfo::id).sorted(Long::compareUnsigned).toList());
    }

    private static Zone zoneStores(
            Collection<StoreInfo> stores, DrZones places, String value, Set<Long> down) {
        Zone place = new Zone(new ArrayList<>(), new ArrayList<>());
        for (StoreInfo store : stores) {
            if (store.state() != NodeState.REMOVED && store.label(places.label()).equals(value)) {
                (down.contains(store.id()) ? place.down() : place.up()).add(store);
            }
        }
        return place;
    }
}
