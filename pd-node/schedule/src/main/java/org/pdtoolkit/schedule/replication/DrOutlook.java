package org.pdtoolkit.schedule.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * What the two places can do, as far as stores and rules tell.
 *
 * @param bothVote whether every region surely has a live voter in each place
 * @param majority whether every region surely has a majority of its voters
 * @param primaryUp stores of the primary place that are up, by id
 */
public record DrOutlook(boolean bothVote, boolean majority, List<Long> primaryUp) {
    public DrOutlook {
        primaryUp = List.copyOf(primaryUp);
    }

    /** Stores of one place. */
    private record Place(List<Store> up, List<Store> down) {
        /** How many voters of the rule are surely up here, however they are spread. */
        int votersUp(Rule rule) {
            int mayHold = (int) up.stream().filter(rule::allows).count();
            int lost = (int) down.stream().filter(rule::allows).count();
            return Math.min(Math.max(rule.count() - lost, 0), mayHold);
        }
    }

    /**
     * Returns whether every store of the two zones is known to be up or down. Early in a term a
     * store without a heartbeat is neither, and either guess could change the state wrongly.
     */
    public static boolean known(Collection<Store> stores, DrPlaces places, long now) {
        return Stream.of(places.primary(), places.dr())
                .flatMap(zone -> place(stores, places, zone, now).up().stream())
                .allMatch(store -> store.heardInTerm() || !store.inherited());
    }

    /**
     * Looks at the rules that hold for all keys.
     *
     * @param now monotonic milliseconds, as those of the stores' heartbeats
     */
    public static DrOutlook of(
            Collection<Store> stores, Collection<Rule> rules, DrPlaces places, long now) {
        Place primary = place(stores, places, places.primary(), now);
        Place dr = place(stores, places, places.dr(), now);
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
        return new DrOutlook(
                primaryVotes && drVotes,
                up * 2 > voters,
                primary.up().stream().map(Store::id).sorted(Long::compareUnsigned).toList());
    }

    private static Place place(Collection<Store> stores, DrPlaces places, String value, long now) {
        Place place = new Place(new ArrayList<>(), new ArrayList<>());
        for (Store store : stores) {
            if (!store.removed() && store.info().label(places.label()).equals(value)) {
                boolean down = store.silentMillis(now) >= places.waitStoreMillis();
                (down ? place.down() : place.up()).add(store);
            }
        }
        return place;
    }
}
