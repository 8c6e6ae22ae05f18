package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.JsonTree;

/**
 * Mixes the old and new GC calls with moves in both directions and with restores. A model of PD's
 * releases works on the same records while pd-server serves.
 */
class GcMigrationPropertyTest {
    private static final long SHARED = GcScope.NO_KEYSPACE;
    private static final String SERVICES = MemoryKv.ROOT + KeyPath.GC_BARRIERS;
    private static final String SAFE_POINT = MemoryKv.ROOT + KeyPath.GC_SAFE_POINT;
    private static final List<String> IDS = List.of("cdc", "br-1", "native_br");
    private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("/"));

    private final MemoryKv kv = new MemoryKv();
    private final StoreSnapshot store = new StoreSnapshot(kv::read, 0);
    private long seconds = 1_000;
    private final SafePoints node =
            new SafePoints(
                    kv,
                    new KeyspaceDirectory(() -> Records.of(Map.of())),
                    () -> GcTime.at(seconds * 1_000));
    private final Map<String, Barrier> granted = new TreeMap<>();
    private boolean onRelease = true;

    /** The safe point of TiDB's unfinished round, or 0. */
    private long round;

    /** The highest safe point that a store has received. */
    private long seen;

    private final List<KeyValue> backup = new ArrayList<>();
    private Map<String, Barrier> grantedInBackup = Map.of();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void noGrantedSafePointIsPassedAndGcAdvances(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        onRelease = random.nextBoolean();
        for (int step = 0; step < 500; step++) {
            seconds++;
            step(random);
            check("step " + step);
        }
        IDS.forEach(id -> updateService(id, 0, 0));
        granted.clear();
        seconds += 100;
        round = updateService("gc_worker", ago(0), Barrier.NEVER);
        endRound();
        check("end");
        assertEquals(ago(0), seen);
    }

    private long ago(long age) {
        return Timestamps.of((seconds - age) * 1_000, 0);
    }

    private void step(SplittableRandom random) {
        String id = IDS.get(random.nextInt(IDS.size()));
        long ts = ago(random.nextInt(30));
        long ttl = random.nextInt(5) == 0 ? Barrier.NEVER : random.nextInt(1, 20);
        switch (random.nextInt(9)) {
            case 0, 1 -> grant(updateService(id, ts, ttl) <= ts, id, ts, ttl);
            case 2 -> {
                updateService(id, 0, 0);
                granted.remove(id);
            }
            case 3 -> round = Math.min(ts, updateService("gc_worker", ts, Barrier.NEVER));
            case 4 -> endRound();
            case 5 -> move();
            default -> {
                if (!onRelease) {
                    stepOfPdNode(random.nextInt(12), ts);
                }
            }
        }
    }

    private void stepOfPdNode(int choice, long ts) {
        switch (choice) {
            case 0, 1 ->
                    grant(
                            accepted(node.setBarrier(SHARED, Bytes.utf8("new"), ts, 9)),
                            "new",
                            ts,
                            9);
            case 2, 3 ->
                    grant(accepted(node.setGlobalBarrier(Bytes.utf8("all"), ts, 9)), "all", ts, 9);
            case 4, 5, 6 -> accepted(node.raiseGcSafePoint(SHARED, ts));
            case 7 -> {
                backup.clear();
                store.forEach(ALL, backup::add);
                grantedInBackup = Map.copyOf(granted);
            }
            case 8 -> restore();
            default ->
                    accepted(
                            node.advanceTxnSafePoint(SHARED, ts)
                                    .thenCompose(
                                            txn -> node.advanceGcSafePoint(SHARED, txn.reached())));
        }
    }

    private static boolean accepted(CompletableFuture<?> call) {
        try {
            call.join();
            return true;
        } catch (CompletionException e) {
            assertEquals(ApiException.class, e.getCause().getClass());
            return false;
        }
    }

    private void grant(boolean accepted, String id, long ts, long ttl) {
        if (accepted) {
            granted.put(id, Barrier.withTtl(Bytes.utf8(id), ts, ttl, GcTime.at(seconds * 1_000)));
        }
    }

    private void endRound() {
        if (round == 0) {
            return;
        }
        kv.with(KeyPath.TXN_SAFE_POINT.toUtf8(), Long.toString(round));
        if (onRelease) {
            kv.with(SAFE_POINT, Long.toHexString(Math.max(round, stored())));
        } else {
            accepted(node.raiseGcSafePoint(SHARED, round));
        }
        round = 0;
    }

    private boolean held() {
        return !onRelease && !accepted(node.gcSafePoint(SHARED));
    }

    private void move() {
        if (onRelease) {
            onRelease = false;
        } else if (!held()) {
            kv.txn(
                            Op.Txn.when(
                                    List.of(),
                                    ReleaseGcRecords.writes(
                                            store, new KeyPath(7), List.of(), false)))
                    .join();
            kv.delete(Op.Delete.of(kv.key(KeyPath.RECOVERED))).join();
            onRelease = true;
        }
    }

    /** Returns to the backup, which knows neither later grants nor the running round. */
    private void restore() {
        store.forEach(ALL, pair -> kv.delete(Op.Delete.of(pair.key())).join());
        backup.forEach(pair -> kv.put(Op.Put.of(pair.key(), pair.value())).join());
        Recovery recovery = new Recovery(Recovery.Cause.RESTORE, 1, seconds * 1_000, 0, 0, 0, 1);
        kv.put(Op.Put.of(kv.key(KeyPath.RECOVERED), recovery.encode())).join();
        granted.clear();
        granted.putAll(grantedInBackup);
        round = 0;
    }

    private long stored() {
        return kv.get(SAFE_POINT) == null ? 0 : Long.parseLong(kv.get(SAFE_POINT), 16);
    }

    private void check(String at) {
        if (!held()) {
            assertTrue(stored() >= seen, at + ": a store sees a lower safe point");
            seen = stored();
        }
        for (Barrier grant : granted.values()) {
            assertTrue(
                    grant.expired(GcTime.at(seconds * 1_000))
                            || Math.max(round, stored()) <= grant.ts(),
                    at + ": GC passes " + grant);
        }
    }

    /** Calls UpdateServiceGCSafePoint, and returns the minimum. */
    private long updateService(String id, long ts, long ttl) {
        if (!onRelease) {
            return new ServiceSafePoints(node).update(SHARED, Bytes.utf8(id), ts, ttl).join().ts();
        }
        if (ttl == 0) {
            kv.delete(Op.Delete.of(Bytes.utf8(SERVICES + id))).join();
        } else if (ts >= releaseMinimum()) {
            saveService(id, ts, ttl == Barrier.NEVER ? ttl : seconds + ttl);
        }
        return releaseMinimum();
    }

    private void saveService(String id, long ts, long expiry) {
        kv.with(SERVICES + id, "{\"expired_at\":" + expiry + ",\"safe_point\":" + ts + "}");
    }

    private long releaseMinimum() {
        List<Long> live = new ArrayList<>();
        store.forEach(
                KeyRange.prefix(Bytes.utf8(SERVICES)),
                pair -> {
                    Map<?, ?> service = (Map<?, ?>) JsonTree.parse(pair.value());
                    if ((Long) service.get("expired_at") < seconds) {
                        kv.delete(Op.Delete.of(pair.key())).join();
                    } else {
                        live.add((Long) service.get("safe_point"));
                    }
                });
        long minimum = live.stream().min(Long::compare).orElse(0L);
        if (kv.get(SERVICES + "gc_worker") == null) {
            saveService("gc_worker", minimum, Barrier.NEVER);
        }
        return minimum;
    }
}
