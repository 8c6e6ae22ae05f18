package org.pdtoolkit.tests.process;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.tools.simulator.StoresState;
import org.pdtoolkit.tools.simulator.StoresState.RegionState;
import org.pdtoolkit.tools.simulator.StoresState.StoreState;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;

/**
 * What is true of a cluster, from the simulated stores' own state and the administrator's wishes.
 * Uses nothing of PD's or pdctl's code.
 *
 * @param voters the voters that each region should have
 * @param banned the store that the rules forbid, or 0
 * @param leaving the store that is being deleted, or 0
 */
record StoreTruth(StoresState state, int voters, long banned, long leaving) {
    List<StoreState> tikv() {
        return state.stores().stream().filter(store -> !store.tiflash()).toList();
    }

    List<StoreState> tiflash() {
        return state.stores().stream().filter(StoreState::tiflash).toList();
    }

    boolean allRun() {
        return state.stores().stream().allMatch(StoreState::runs);
    }

    boolean all(Predicate<RegionState> holds) {
        return state.regions().stream().allMatch(holds);
    }

    /** Returns whether the region keeps a quorum without a store; 0 for none. */
    boolean hasQuorum(RegionState region, long without) {
        return majority(region, without, PeerRole.IncomingVoter)
                && majority(region, without, PeerRole.DemotingVoter);
    }

    private static boolean majority(RegionState region, long without, PeerRole ofHalf) {
        Predicate<Peer> votes =
                peer -> peer.getRole() == PeerRole.Voter || peer.getRole() == ofHalf;
        long left =
                region.responding().stream()
                        .filter(votes)
                        .filter(peer -> peer.getStoreId() != without)
                        .count();
        return 2 * left > region.peers().stream().filter(votes).count();
    }

    boolean allRespond(RegionState region) {
        return region.responding().size() == region.peers().size();
    }

    /** Returns whether the region has enough voters on allowed stores, and its TiFlash learners. */
    boolean obeysRules(RegionState region) {
        return region.peers().stream()
                                .filter(peer ->
                                        peer.getRole() != PeerRole.Learner
                                                && peer.getStoreId() != banned)
                                .count()
                        >= voters
                && tiflash().stream().allMatch(store -> isOn(region, store.id()));
    }

    boolean isSound(RegionState region) {
        return allRespond(region) && obeysRules(region);
    }

    boolean needsNoRepair(RegionState region) {
        return isSound(region) && !isOn(region, banned) && !isOn(region, leaving);
    }

    static boolean isOn(RegionState region, long store) {
        return region.peers().stream().anyMatch(peer -> peer.getStoreId() == store);
    }

    /** Returns whether enough TiKV stores are left for the voters without a store; 0 for none. */
    boolean hasRoom(long without) {
        return tikv().stream()
                        .filter(StoreState::runs)
                        .filter(store -> !List.of(banned, leaving, without).contains(store.id()))
                        .count()
                >= voters;
    }

    /** Returns whether PD will restore the region by itself, while all stores run. */
    boolean heals(RegionState region) {
        return allRespond(region) && (obeysRules(region) || hasRoom(0));
    }

    /** Returns whether each region of a store has a quorum to move with, and a place to go. */
    boolean canDrain(long store) {
        return all(region -> !isOn(region, store) || (hasRoom(store) && hasQuorum(region, 0)));
    }

    /** Returns whether queries, to TiKV and to TiFlash, are still served without a store. */
    boolean canStop(StoreState store) {
        return store.tiflash()
                ? tiflash().stream()
                        .anyMatch(other -> other.id() != store.id() && other.takesQueries())
                : all(region -> !isOn(region, store.id()) || hasQuorum(region, store.id()));
    }
}
