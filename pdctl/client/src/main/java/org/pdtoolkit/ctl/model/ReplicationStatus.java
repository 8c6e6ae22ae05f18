package org.pdtoolkit.ctl.model;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.pdtoolkit.ctl.client.Json;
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
    private static final String DR = "dr-auto-sync";

    /** Reads the mode, which takes one request unless it is dr-auto-sync. */
    public static ReplicationStatus read(PdClient client) {
        Object section =
                client.jsonIfServed("get the replication mode", API + "config/replication-mode");
        if (section != null) {
            // A missing mode must not pass for majority.
            Fields.text(section, "replication-mode");
        }
        return read(client, section);
    }

    /** Like {@link #read(PdClient)}, for a caller that has the section {@code replication-mode}. */
    public static ReplicationStatus read(PdClient client, Object section) {
        SiteReplication mode = configured(SiteReplication.MAJORITY, section);
        if (!mode.enabled()) {
            return new ReplicationStatus(mode, 0);
        }
        Object json =
                Json.field(
                        client.json(
                                "get the state of dr-auto-sync", API + "replication_mode/status"),
                        DR);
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
        return new ReplicationStatus(stated, Fields.decimalOr(json, "recover_progress", 0));
    }

    /** Adds a status in the form of the HTTP API or of the stored record. */
    public static SiteReplication withStatus(
            SiteReplication mode, Object json, List<Long> available) {
        DrStatus status =
                DrState.of(Json.text(json, "state"))
                        .map(state ->
                                new DrStatus(
                                        state,
                                        Fields.unsignedOrZero(json, "state_id"),
                                        0,
                                        available,
                                        Fields.flagOrFalse(json, "dr_connected")))
                        .orElse(SiteReplication.NO_STATUS);
        return new SiteReplication(mode.enabled(), mode.zones(), status, Set.of());
    }

    /** Applies the mode and the labels in a whole or partial section {@code replication-mode}. */
    public static SiteReplication configured(SiteReplication old, Object section) {
        String name = text(section, "replication-mode", old.enabled() ? DR : "");
        Object json = Json.field(section, DR);
        DrZones zones = old.zones();
        return new SiteReplication(
                name.replace('_', '-').equalsIgnoreCase(DR),
                new DrZones(
                        text(json, "label-key", zones.label()),
                        text(json, "primary", zones.primary()),
                        text(json, "dr", zones.dr()),
                        0,
                        0),
                old.status(),
                Set.of());
    }

    private static String text(Object json, String name, String otherwise) {
        return Json.field(json, name) instanceof String value ? value : otherwise;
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
