package org.pdtoolkit.ctl.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.api.OutageApi.StoreInMaintenance;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/** Store maintenance through pd-node's endpoint. */
record ServerMaintenance(PdClient client) implements StoreMaintenance {

    @Override
    public boolean isNative() {
        return true;
    }

    private Map<Long, StoreInMaintenance> items() {
        Map<Long, StoreInMaintenance> items = new LinkedHashMap<>();
        client.get("get the stores in maintenance", OutageApi.MAINTENANCE)
                .stores()
                .forEach(item -> items.put(item.storeId(), item));
        return items;
    }

    @Override
    public SortedMap<Long, Entry> list() {
        SortedMap<Long, Entry> entries = new TreeMap<>(Long::compareUnsigned);
        items().forEach((id, item) -> entries.put(id, entry(id, item)));
        return entries;
    }

    private static Entry entry(long id, StoreInMaintenance item) {
        return new Entry(
                id,
                Instant.ofEpochSecond(item.since()),
                Optional.of(Instant.ofEpochSecond(item.expires())),
                item.who(),
                item.startTimestampAtBegin(),
                item.holdsAsync());
    }

    @Override
    public List<String> begin(
            List<Long> stores,
            Duration duration,
            String who,
            boolean allowTiflashOutage,
            boolean allowAsync) {
        OutageApi.MaintenanceRequest body =
                new OutageApi.MaintenanceRequest(
                        stores,
                        Math.max(1, duration.toSeconds()) + "s",
                        who,
                        false,
                        allowTiflashOutage,
                        allowAsync);
        Route<OutageApi.MaintenanceBegun> route = OutageApi.BEGIN_MAINTENANCE;
        return Json.read(route, client.call("begin the maintenance", route, body).body())
                .warnings();
    }

    @Override
    public void end(List<Long> stores, Set<String> owners) {
        StringJoiner query = new StringJoiner("&");
        stores.forEach(id -> query.add("store_id=" + Long.toUnsignedString(id)));
        owners.forEach(who -> query.add("who=" + URLEncoder.encode(who, StandardCharsets.UTF_8)));
        client.call("end the maintenance", OutageApi.END_MAINTENANCE.query(query.toString()));
    }

    @Override
    public String whyLeadersRemain(List<Long> stores) {
        Map<Long, StoreInMaintenance> items = items();
        long leaders = 0;
        boolean moved = true;
        for (long id : stores) {
            if (!items.containsKey(id)) {
                throw CtlException.refused(
                        "the maintenance of store "
                                + Long.toUnsignedString(id)
                                + " has expired, or another user has ended it",
                        "check 'pdctl audit' before you begin it again");
            }
            leaders += items.get(id).leaderCount();
            moved &= items.get(id).leadersMoved();
        }
        if (leaders > 0) {
            return "leaders left to move: " + leaders;
        }
        return moved ? "" : "some regions have not reported to the new PD leader yet";
    }

    @Override
    public String whyBehind(StoreStatus store) {
        StoreInMaintenance item = items().get(store.id());
        if (item == null) {
            return LaggingPeers.describe(client, store);
        }
        long lagging = item.laggingRegions();
        long unconfirmed = item.unconfirmedRegions();
        if (lagging > 0 || unconfirmed > 0) {
            return LaggingPeers.describe(store, lagging, unconfirmed);
        }
        return item.caughtUp() ? "" : store.name() + " has not caught up";
    }
}
