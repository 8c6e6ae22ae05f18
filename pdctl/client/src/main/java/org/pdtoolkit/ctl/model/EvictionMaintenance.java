package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.schedule.store.Maintenance;

/**
 * Store maintenance on a server without an endpoint for it: a leader eviction, and a record in the
 * server's etcd. The record lets pdctl on any host see the maintenance, and says whether the
 * eviction existed before and must therefore stay.
 *
 * <p>The record is written before the eviction and deleted after it, so that an interruption never
 * leaves an eviction without its record.
 */
record EvictionMaintenance(PdClient client) implements StoreMaintenance {
    private static final String PREFIX = "/pdctl/store-maintenance/";
    private static final String PREFIX_END = "/pdctl/store-maintenance0";
    private static final String KV = "etcdserverpb.KV/";

    /** The record in etcd. Times are Unix seconds. */
    private record Stored(
            @Unsigned long storeId,
            long since,
            String who,
            long startTimestampAtBegin,
            boolean evictedBefore) {
        Entry entry() {
            return new Entry(
                    storeId,
                    Instant.ofEpochSecond(since),
                    Optional.empty(),
                    who,
                    startTimestampAtBegin);
        }
    }

    @Override
    public boolean isNative() {
        return false;
    }

    /** Returns a call that starts at a member that responds now: a write is sent only once. */
    private GrpcCall etcd() {
        Endpoint member = client.call("get the members", MemberApi.MEMBERS).from();
        return new GrpcCall(client.preferring(List.of(member)).connection());
    }

    private Map<Long, Stored> records() {
        ProtoMessage range =
                etcd().askAny(
                                "get the stores in maintenance",
                                KV + "Range",
                                new ProtoMessage().with(1, PREFIX).with(2, PREFIX_END));
        Map<Long, Stored> records = new LinkedHashMap<>();
        for (ProtoMessage pair : range.messages(2)) {
            Stored record = Json.read(Stored.class, pair.text(5));
            records.put(record.storeId, record);
        }
        return records;
    }

    @Override
    public SortedMap<Long, Entry> list() {
        SortedMap<Long, Entry> entries = new TreeMap<>(Long::compareUnsigned);
        records().forEach((id, record) -> entries.put(id, record.entry()));
        return entries;
    }

    @Override
    public List<String> begin(
            List<Long> stores,
            Duration duration,
            String who,
            boolean allowTiflashOutage,
            boolean allowAsync) {
        Map<Long, StoreStatus> all = StoreStatus.readAll(client);
        Set<Long> evicted = LeaderEvictions.manual(client);
        for (long id : stores) {
            Stored record =
                    new Stored(
                            id,
                            Instant.now().getEpochSecond(),
                            who,
                            StoreStatus.require(all, id).startTime(),
                            evicted.contains(id));
            putIfAbsent(key(id), Json.compact(record));
            Stored stored = records().getOrDefault(id, record);
            if (!Maintenance.mayRenew(who, stored.who)) {
                throw stored.entry().refusal("wait until its owner has ended it");
            }
            if (!evicted.contains(id)) {
                if (stored.evictedBefore) {
                    // The earlier eviction is gone, so the one that follows is this maintenance's
                    // own.
                    Stored corrected =
                            new Stored(
                                    id,
                                    stored.since,
                                    stored.who,
                                    stored.startTimestampAtBegin,
                                    false);
                    etcd().change(
                                    "record the maintenance",
                                    KV + "Put",
                                    new ProtoMessage()
                                            .with(1, key(id))
                                            .with(2, Json.compact(corrected)));
                }
                LeaderEvictions.add(client, id);
            }
        }
        return List.of();
    }

    private void putIfAbsent(String key, String value) {
        // Compares the key's create revision (target 1, field 5) with 0.
        ProtoMessage absent = new ProtoMessage().with(2, 1).with(3, key).with(5, 0);
        ProtoMessage put = new ProtoMessage().with(1, key).with(2, value);
        ProtoMessage txn =
                new ProtoMessage().with(1, absent).with(2, new ProtoMessage().with(2, put));
        etcd().change("record the maintenance", KV + "Txn", txn);
    }

    @Override
    public void end(List<Long> stores, Set<String> owners) {
        Map<Long, Stored> records = records();
        for (long id : stores) {
            if (!records.containsKey(id) || !owners.contains(records.get(id).who)) {
                continue;
            }
            if (!records.get(id).evictedBefore && LeaderEvictions.manual(client).contains(id)) {
                LeaderEvictions.remove(client, id);
            }
            etcd().change(
                            "delete the record of the maintenance",
                            KV + "DeleteRange",
                            new ProtoMessage().with(1, key(id)));
        }
    }

    private static String key(long store) {
        return PREFIX + Long.toUnsignedString(store);
    }

    @Override
    public String whyLeadersRemain(List<Long> stores) {
        Map<Long, StoreStatus> all = StoreStatus.readAll(client);
        long leaders =
                stores.stream().mapToLong(id -> StoreStatus.require(all, id).leaderCount()).sum();
        return leaders == 0 ? "" : "leaders left to move: " + leaders;
    }

    @Override
    public String whyBehind(StoreStatus store) {
        return LaggingPeers.describe(client, store);
    }
}
