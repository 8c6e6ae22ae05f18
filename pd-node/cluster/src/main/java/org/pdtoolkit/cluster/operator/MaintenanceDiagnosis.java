package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.cluster.operator.Finding.Cause;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.RepairHold;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker.Progress;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.units.GoDuration;

/**
 * Explains what a store's maintenance does to the store and its regions.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class MaintenanceDiagnosis {
    private static final String SOURCE = "maintenance";

    private final Scheduling state;
    private final Cluster cluster;

    public MaintenanceDiagnosis(Scheduling state) {
        this.state = state;
        cluster = state.cluster();
    }

    /** Returns the settings that keep leaders from leaving any store, each with its remedy. */
    public List<String> warnings() {
        RepairDiagnosis stops = new RepairDiagnosis(state);
        List<Finding> found = new ArrayList<>(stops.halts());
        found.addAll(stops.zeroLimit(SOURCE, Setting.LEADER_SCHEDULE_LIMIT, true));
        return found.stream()
                .map(one -> "leaders cannot move: %s; %s".formatted(one.reason(), one.nextStep()))
                .toList();
    }

    /** Returns the state of the store's maintenance, or nothing if it is not in maintenance. */
    List<Finding> ofStore(Store store) {
        if (!store.inMaintenance()) {
            return List.of();
        }
        Progress progress = state.maintenance().progress(List.of(store.id())).get(store.id());
        String effect =
                store.up()
                        ? "; it gets no leaders or new peers, and its peers are not replaced"
                        : "; it gets no leaders";
        return List.of(
                finding(store, effect), Finding.remark(SOURCE, describe(progress), store.id()));
    }

    private static String describe(Progress progress) {
        if (!progress.connected()) {
            return "waiting for a heartbeat from the store";
        }
        if (progress.leaders() > 0) {
            return "leaders still to move away: " + progress.leaders();
        }
        if (progress.caughtUp()) {
            return progress.restarted()
                    ? "the store has restarted and caught up"
                    : "the store leads no regions and has not restarted";
        }
        return "catching up: of %d regions, %d report a down or pending peer and %d have not"
                        .formatted(progress.regions(), progress.lagging(), progress.unconfirmed())
                + " reported yet"
                + (progress.busy() ? "; the store reports is_busy" : "");
    }

    /** Returns a finding for each peer of the region on a store that is in maintenance. */
    List<Finding> ofRegion(Region region) {
        List<Finding> found = new ArrayList<>();
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            if (store != null && store.up() && store.inMaintenance()) {
                found.add(
                        finding(
                                store,
                                RepairHold.holds(cluster, region, peer)
                                        ? "; its peer is not replaced and cannot lead"
                                        : "; repair is not held off, because another peer has"
                                                + " failed"));
            }
        }
        return found;
    }

    private Finding finding(Store store, String effect) {
        String id = Long.toUnsignedString(store.id());
        long left = Math.max(0, store.maintenance().expiresMillis() - cluster.unixMillis());
        String text =
                "store %s is in maintenance for another %s, begun by %s%s"
                        .formatted(
                                id,
                                GoDuration.formatCompact(left / 1_000 * 1_000),
                                store.maintenance().who(),
                                effect);
        return Finding.of(SOURCE, Cause.MAINTENANCE, text)
                .onStore(store.id())
                .withStep("when the work is done: pdctl store maintenance end " + id, false);
    }
}
