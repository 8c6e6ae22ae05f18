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
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/** Store maintenance through pd-node's endpoint. */
record ServerMaintenance(PdClient client) implements StoreMaintenance {
    static final String PATH = "/pd/api/v1/stores/maintenance";

    @Override
    public boolean isNative() {
        return true;
    }

    private Map<Long, Object> items() {
        Object list = client.json("get the stores in maintenance", PATH);
        Map<Long, Object> items = new LinkedHashMap<>();
        Fields.list(list, "stores")
                .forEach(item -> items.put(Fields.unsigned(item, "store_id"), item));
        return items;
    }

    @Override
    public SortedMap<Long, Entry> list() {
        SortedMap<Long, Entry> entries = new TreeMap<>(Long::compareUnsigned);
        items().forEach((id, item) -> entries.put(id, entry(id, item)));
        return entries;
    }

    private static Entry entry(long id, Object item) {
        return new Entry(
                id,
                Instant.ofEpochSecond(Fields.unsignedOrZero(item, "since")),
                Optional.of(Instant.ofEpochSecond(Fields.unsignedOrZero(item, "expires"))),
                Json.text(item, "who"),
                Fields.unsignedOrZero(item, "start_timestamp_at_begin"),
                Fields.flagOrFalse(item, "holds_async"));
    }

    @Override
    public List<String> begin(
            List<Long> stores,
            Duration duration,
            String who,
            boolean allowTiflashOutage,
            boolean allowAsync) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("store_ids", stores.stream().map(StoreStatus::json).toList());
        body.put("duration", Math.max(1, duration.toSeconds()) + "s");
        body.put("who", who);
        body.put("allow_tiflash_outage", allowTiflashOutage);
        body.put("allow_async", allowAsync);
        Object response =
                Json.parse(client.post("begin the maintenance", PATH, Json.compact(body)).body());
        return Fields.listOrEmpty(response, "warnings").stream().map(String::valueOf).toList();
    }

    @Override
    public void end(List<Long> stores, Set<String> owners) {
        StringJoiner query = new StringJoiner("&", PATH + "?", "");
        stores.forEach(id -> query.add("store_id=" + Long.toUnsignedString(id)));
        owners.forEach(who -> query.add("who=" + URLEncoder.encode(who, StandardCharsets.UTF_8)));
        client.delete("end the maintenance", query.toString());
    }

    @Override
    public String whyLeadersRemain(List<Long> stores) {
        Map<Long, Object> items = items();
        long leaders = 0;
        boolean moved = true;
        for (long id : stores) {
            if (!items.containsKey(id)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "the maintenance of store "
                                + Long.toUnsignedString(id)
                                + " has expired, or another user has ended it",
                        "check 'pdctl audit' before you begin it again");
            }
            leaders += Fields.unsigned(items.get(id), "leader_count");
            moved &= Fields.flagOrFalse(items.get(id), "leaders_moved");
        }
        if (leaders > 0) {
            return "leaders left to move: " + leaders;
        }
        return moved ? "" : "some regions have not reported to the new PD leader yet";
    }

    @Override
    public String whyBehind(StoreStatus store) {
        Object item = items().get(store.id());
        if (item == null) {
            return LaggingPeers.describe(client, store);
        }
        long lagging = Fields.unsignedOrZero(item, "lagging_regions");
        long unconfirmed = Fields.unsignedOrZero(item, "unconfirmed_regions");
        if (lagging > 0 || unconfirmed > 0) {
            return LaggingPeers.describe(store, lagging, unconfirmed);
        }
        return Fields.flagOrFalse(item, "caught_up") ? "" : store.name() + " has not caught up";
    }
}
