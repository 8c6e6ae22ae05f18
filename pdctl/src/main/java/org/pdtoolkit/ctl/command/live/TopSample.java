package org.pdtoolkit.ctl.command.live;

import java.time.LocalTime;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.ClusterState;

/**
 * The result of one poll of {@code top}. Only the fault tolerance may come from an earlier poll.
 *
 * @param state {@code null} if the poll failed
 * @param failure {@code null} if the poll succeeded
 * @param tsoRate timestamps per second; negative if unknown
 * @param evicted the ids of the stores whose leaders are evicted
 * @param tolerance the line of {@link TopTolerance}; empty if the poll failed
 */
record TopSample(
        LocalTime time,
        ClusterState state,
        CtlException failure,
        List<MemberRow> members,
        double tsoRate,
        List<Alert> alerts,
        Set<String> evicted,
        String tolerance) {

    static final String HEALTHY = "healthy";

    /** The state of a member that is reachable while the cluster does not serve requests. */
    static final String RESPONDS = "responds";

    /** Returns the stores; none if the poll failed. */
    List<ClusterState.Store> stores() {
        return state == null ? List.of() : state.stores();
    }

    String stateOf(ClusterState.Store store) {
        boolean isEvicted = store.state().equals("Up") && evicted.contains(store.id());
        return isEvicted ? "Up, evicted" : store.state();
    }

    /** Returns a store's state, address and labels. */
    String describe(ClusterState.Store store) {
        String labels = String.join(" ", store.labels());
        return String.join("  ", stateOf(store), store.address(), labels).strip();
    }

    /** Returns a line about the store with this id, which need not be listed. */
    String storeLine(String id) {
        return stores().stream()
                .filter(store -> store.id().equals(id))
                .map(store -> "store " + id + "  " + describe(store))
                .findFirst()
                .orElse("store " + id);
    }

    record MemberRow(String name, String state, String role, String priority, List<String> urls) {}

    /**
     * A line above the tables.
     *
     * @param severe whether requests to the cluster are failing
     */
    record Alert(boolean severe, String text) {}
}
