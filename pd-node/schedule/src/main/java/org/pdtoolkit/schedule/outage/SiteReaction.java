package org.pdtoolkit.schedule.outage;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.schedule.replication.DrAutoSync;
import org.pdtoolkit.schedule.replication.DrAvailability;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * How dr-auto-sync reacts to a stop that outlasts {@code wait-store-timeout}. Its state machine
 * counts silent stores against each placement rule, and does not look at regions. It can therefore
 * cut off a site although every region still has a running voter there.
 *
 * @param cause {@link Cause#DR_WOULD_SWITCH}, or {@link Cause#DR_WAITING} if that depends on stores
 *     whose heartbeats are overdue
 * @param stores the stores whose silence would trigger the change, or the overdue ones
 */
record SiteReaction(Cause cause, Set<Long> stores) {
    /** Returns the reaction, or empty if the state would stay sync. */
    static Optional<SiteReaction> of(ClusterFacts facts, Set<Long> stopping) {
        SiteReplication mode = facts.replication();
        if (!mode.enabled()
                || facts.stores().stream()
                        .noneMatch(store ->
                                stopping.contains(store.id()) && !store.info().tiflash())) {
            return Optional.empty();
        }
        // One site at a time, because the stores stop in any order, and those that are down may
        // return. The state does not change while both sites together lack a majority.
        for (String site : List.of(mode.zones().dr(), mode.zones().primary())) {
            Set<Long> silent = new HashSet<>();
            Set<Long> overdue = new HashSet<>();
            for (StoreHealth store : storesOf(facts, site)) {
                Availability state = Availability.of(store.assessment().voteObstacle());
                if (stopping.contains(store.id())
                        || state == Availability.DOWN
                        || state == Availability.STALLED
                        || state == Availability.MAINTENANCE) {
                    silent.add(store.id());
                } else if (state == Availability.LATE || state == Availability.UNKNOWN) {
                    overdue.add(store.id());
                }
            }
            if (leavesSync(facts, silent)) {
                return Optional.of(
                        new SiteReaction(
                                Cause.DR_WOULD_SWITCH, silent.isEmpty() ? stopping : silent));
            }
            silent.addAll(overdue);
            if (leavesSync(facts, silent)) {
                return Optional.of(new SiteReaction(Cause.DR_WAITING, overdue));
            }
        }
        return Optional.empty();
    }

    /** Returns the TiKV stores of a site, whether or not they have peers. */
    static List<StoreHealth> storesOf(ClusterFacts facts, String site) {
        return facts.stores().stream()
                .filter(store ->
                        store.info().state() != NodeState.REMOVED && !store.info().tiflash())
                .filter(store -> facts.replication().site(store.info()).equals(site))
                .toList();
    }

    private static boolean leavesSync(ClusterFacts facts, Set<Long> silent) {
        DrZones zones = facts.replication().zones();
        List<StoreInfo> stores = facts.stores().stream().map(StoreHealth::info).toList();
        return DrAutoSync.leavesSync(
                DrAvailability.assuming(silent, stores, facts.rules(), zones), zones);
    }
}
