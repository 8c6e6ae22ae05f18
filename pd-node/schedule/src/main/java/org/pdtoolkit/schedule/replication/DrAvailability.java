package org.pdtoolkit.schedule.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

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
    private record Zone(List<Store> up, List<Store> down) {
        /**
         * Returns how many of the placement rule's voters are guaranteed to be on live stores of
         * this zone, assuming the worst-case placement.
         */
        int votersUp(Rule rule) {
            int mayHold = (int) up.stream().filter(rule::allows).count();
            int lost = (int) down.stream().filter(rule::allows).count();
            return Math.min(Math.max(rule.count() - lost, 0), mayHold);
        }
    }

    /**
     * Returns whether every store of the two zones is known to be up or down. Just after a PD
     * leader election, the state of a store that has not sent a heartbeat yet is unknown, and
     * guessing it could cause a wrong DR state transition.
     */
    public static boolean known(Collection<Store> stores, DrZones places, long now) {
        return Stream.of(places.primary(), places.dr())
                .flatMap(zone -> zoneStores(stores, places, zone, now).up().stream())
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
        Zone primary = zoneStores(stores, places, places.primary(), now);
        Zone dr = zoneStores(stores, places, places.dr(), now);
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
                primary.up().stream().map(Store::id).sorted(Long::compareUnsigned).toList());
    }

    private static Zone zoneStores(
            Collection<Store> stores, DrZones places, String value, long now) {
        Zone place = new Zone(new ArrayList<>(), new ArrayList<>());
        for (Store store : stores) {
            if (!store.removed() && store.info().label(places.label()).equals(value)) {
                boolean down = store.silentMillis(now) >= places.waitStoreMillis();
                (down ? place.down() : place.up()).add(store);
            }
        }
        return place;
    }
}
