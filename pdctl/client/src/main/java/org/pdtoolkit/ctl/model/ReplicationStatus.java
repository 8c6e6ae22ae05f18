package org.pdtoolkit.ctl.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;

/**
 * The replication mode and the state of dr-auto-sync, as pd-node and pd-server report them.
 *
 * @param progress the share of the regions that have caught up in sync_recover
 */
public record ReplicationStatus(SiteReplication mode, double progress) {

    /** Reads the mode, which takes one request unless it is dr-auto-sync. */
    public static ReplicationStatus read(PdClient client) {
        return client.getIfServed("get the replication mode", ConfigApi.REPLICATION_MODE)
                .map(section -> read(client, section))
                .orElse(new ReplicationStatus(SiteReplication.MAJORITY, 0));
    }

    /** Like {@link #read(PdClient)}, for a caller that has the section {@code replication-mode}. */
    public static ReplicationStatus read(PdClient client, ConfigApi.ReplicationMode section) {
        SiteReplication mode = configured(SiteReplication.MAJORITY, section);
        if (!mode.enabled()) {
            return new ReplicationStatus(mode, 0);
        }
        ClusterApi.DrProgress json =
                client.get("get the state of dr-auto-sync", ClusterApi.REPLICATION_STATUS)
                        .drAutoSync();
        SiteReplication stated = withStatus(mode, json, List.of());
        if ((stated.is(DrState.ASYNC) || stated.is(DrState.ASYNC_WAIT))
                && !stated.status().connected()) {
            // The response omits the available stores, which are those of the primary site.
            stated =
                    withStatus(
                            mode,
                            json,
                            StoreStatus.readAll(client).values().stream()
                                    .filter(store ->
                                            mode.site(store.info()).equals(mode.zones().primary()))
                                    .map(StoreStatus::id)
                                    .toList());
        }
        return new ReplicationStatus(stated, json.recoverProgress());
    }

    /** Adds a status in the form of the HTTP API or of the stored record. */
    public static SiteReplication withStatus(
            SiteReplication mode, ClusterApi.DrProgress json, List<Long> available) {
        DrStatus status =
                DrState.of(json.state())
                        .map(state ->
                                new DrStatus(
                                        state, json.stateId(), 0, available, json.drConnected()))
                        .orElse(SiteReplication.NO_STATUS);
        return new SiteReplication(mode.enabled(), mode.zones(), status, Set.of());
    }

    /** Returns the mode and the labels of the section {@code replication-mode}. */
    public static SiteReplication configured(
            SiteReplication old, ConfigApi.ReplicationMode section) {
        ConfigApi.Sites sites = section.drAutoSync();
        return new SiteReplication(
                section.replicationMode().replace('_', '-').equalsIgnoreCase("dr-auto-sync"),
                new DrZones(sites.labelKey(), sites.primary(), sites.dr(), 0, 0),
                old.status(),
                Set.of());
    }

    /** Returns the site of each store id; an empty string for an unknown store. */
    public LongFunction<String> sites(StoreLiveness stores) {
        Map<Long, String> sites = new HashMap<>();
        stores.stores().values().forEach(store -> sites.put(store.id(), mode.site(store.info())));
        return id -> sites.getOrDefault(id, "");
    }

    /** Returns the state, its consequence and the progress in one line. */
    public String summary() {
        return mode.summary()
                + (mode.is(DrState.SYNC_RECOVER)
                        ? " (" + (int) (100 * progress) + "% of the regions are done)"
                        : "");
    }
}
