package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests that doctor and the GC tables name what holds GC back, and for how long. */
class GcLagTest {
    private final EtcdServer pd = new EtcdServer();
    private final Instant now = Instant.now();

    GcLagTest() {
        MemberChangesTest.cluster(pd, "v");
        pd.get("v1/stores?state=0&state=1&state=2", "{\"count\":0,\"stores\":[]}")
                .on("Range", call -> call.reply(proto()));
        states(proto());
    }

    @AfterEach
    void stop() throws IOException {
        pd.close();
    }

    private long hoursAgo(long hours) {
        return now.minus(Duration.ofHours(hours)).toEpochMilli() << 18;
    }

    private void states(byte[] response) {
        pd.on("GetAllKeyspacesGCStates", call -> call.reply(response));
    }

    /** Sets the ages of the GC safe point, the GC worker and one service, in hours. */
    private void unified(long gc, long worker, long service, long ttlSeconds) {
        List<?> services =
                List.of(
                        Map.of(
                                "service_id",
                                "gc_worker",
                                "safe_point",
                                hoursAgo(worker),
                                "expired_at",
                                Long.MAX_VALUE),
                        Map.of(
                                "service_id",
                                "ticdc",
                                "safe_point",
                                hoursAgo(service),
                                "expired_at",
                                now.getEpochSecond() + ttlSeconds));
        pd.get(
                "v1/gc/safepoint",
                Json.compact(
                        Map.of("gc_safe_point", hoursAgo(gc), "service_gc_safe_points", services)));
    }

    private String run(String line) {
        return Cli.run(("-u " + pd.url() + " " + line).split(" ", -1)).out();
    }

    private String findings() {
        return run("doctor -o tsv")
                .lines()
                .filter(line -> line.startsWith("gc\t"))
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "-3,  -3,  -3,  900,  failed, ahead of the timestamps",
        "-30, -30, -30, 900,  failed, do not move the timestamps that far",
        "2,   2,   2,   900,  ok, the GC safe point is 2h old",
        "2,   2,   216, -900, ok, the GC safe point is 2h old",
        "216, 216, 216, 900,  warning, the service ticdc holds GC back by 9d",
        "216, 1,   216, 900,  warning, service-gc-safepoint delete ticdc",
        "50,  50,  1,   900,  warning, tidb_gc_enable",
        "50,  1,   1,   900,  warning, GC rounds start but have not finished"
    })
    void unifiedGc(long gc, long worker, long service, long ttl, String verdict, String phrase) {
        unified(gc, worker, service, ttl);
        String found = findings();
        assertTrue(found.startsWith("gc\t" + verdict) && found.contains(phrase), found);
        assertEquals(1, found.lines().count(), found);
    }

    @ParameterizedTest
    @CsvSource({
        "gc_safe_point,      4294967295, the GC safe point is,                   true",
        "txn_safe_point,     7,          (service gc_worker) of keyspace 7 is,   false",
        "min_resolved_ts,    4294967295, the min resolved TS is,                 false",
        "external_timestamp, 4294967295, the external timestamp is,              false"
    })
    void aValueAheadOfTheTimestampsIsNamedWithItsCorrection(
            String kind, long keyspace, String name, boolean stopStores) {
        unified(2, 2, 2, 900);
        pd.get(
                "v1/gc/future-timestamps",
                "{\"current\":%d,\"values\":[{\"kind\":\"%s\",\"keyspace_id\":%d,"
                                .formatted(hoursAgo(0), kind, keyspace)
                        + "\"timestamp\":18446744073709551615}]}");
        String found = findings();
        assertTrue(found.startsWith("gc\tfailed"), found);
        assertTrue(found.contains(name + " 18446744073709551615, "), found);
        assertTrue(found.contains("gc-state correct"), found);
        assertEquals(stopStores, found.contains("stop all stores"), found);
    }

    @Test
    void barriersOfKeyspacesGlobalBarriersAndTransactions() {
        unified(30, 30, 1, 900);
        pd.on(
                "Range",
                call ->
                        call.reply(
                                proto(
                                        2,
                                        proto(
                                                1,
                                                call.request().text(1) + "uuid",
                                                5,
                                                Long.toString(hoursAgo(30))))));
        byte[] barrier = proto(1, "br", 2, hoursAgo(72), 3, Long.MAX_VALUE);
        states(proto(2, proto(1, proto(1, 5), 2, 1, 3, hoursAgo(72), 4, hoursAgo(72), 5, barrier)));
        String found = findings();
        assertTrue(found.contains("the TiDB server uuid has run for 1d6h"), found);
        assertTrue(found.contains("the barrier br holds GC of keyspace 5 back by 3d"), found);
        String table = run("gc-state all -o table");
        assertTrue(table.matches("(?s).*\n5 +br +\\S+Z +3d +never +blocks GC\n"), table);

        states(proto(3, barrier));
        found = findings();
        assertTrue(
                found.contains("br holds GC of all keyspaces back") && !found.contains("\n"),
                found);
        assertTrue(run("gc-state all -o table").contains("(all)"));
    }

    @Test
    void theServiceTableHasTimesAndJsonKeepsTheTimestamps() {
        unified(216, 216, 216, 9_030);
        String table = run("service-gc-safepoint -o table");
        assertTrue(table.matches("(?s).*\nticdc +\\S+Z +9d +in 2h30m +blocks GC\n"), table);
        assertFalse(table.contains(Long.toString(hoursAgo(216))), table);
        assertTrue(run("service-gc-safepoint").contains(Long.toString(hoursAgo(216))));
    }

    @ParameterizedTest
    @CsvSource({
        "1,  10, 10,  5,   ok,      as with a long tidb_gc_life_time",
        "30, 10, 10,  5,   ok,      advanced 5m",
        "1,  10, 0,   5,   ok,      is 3d old",
        "1,  720, 720, 600, ok,     advanced 10h",
        "72, 10, 10,  5,   warning, the service ticdc holds GC back",
        "1,  1,  10,  5,   warning, no barrier holds it back",
        "1,  10, 10,  200, warning, no barrier holds it back"
    })
    void anOldSafePointIsFineWhileItKeepsPace(
            long serviceHours,
            long stepMinutes,
            long intervalMinutes,
            long minutesAgo,
            String verdict,
            String phrase) {
        unified(72, 72, serviceHours, 900);
        long advanced = now.minusSeconds(60 * minutesAgo).toEpochMilli();
        pd.get(
                "v1/gc/progress",
                Json.compact(
                        List.of(
                                Map.of(
                                        "keyspace_id",
                                        4_294_967_295L,
                                        "safe_point",
                                        hoursAgo(72),
                                        "advanced_at_ms",
                                        advanced,
                                        "previous_safe_point",
                                        hoursAgo(72) - ((stepMinutes * 60_000) << 18),
                                        "previous_advanced_at_ms",
                                        intervalMinutes == 0
                                                ? 0
                                                : advanced - intervalMinutes * 60_000))));
        String found = findings();
        assertTrue(found.startsWith("gc\t" + verdict) && found.contains(phrase), found);
    }

    @ParameterizedTest
    @CsvSource({
        "ticdc-a-7, 1, 24, ok, is 1h old",
        "ticdc-a-7, 7, 72, ok, is 7h old",
        "ticdc-a-7, 22, 24, warning, for changefeed orders; about 2h",
        "ticdc-a-7, 1, 2, warning, for changefeed orders; about 1h",
        "ticdc-a-7, 20, 4, warning, or TiCDC is down",
        "pitr_pause_safepoint, 20, 4, warning, log backup task pitr (paused); about 4h",
        "log-backup-coordinator, 30, 24, warning, for log backup task pitr",
        "br-1f, 30, 1, warning, for a BR backup"
    })
    void aHolderIsNamedWhileItCanBeResumed(
            String id, long hours, long ttlHours, String verdict, String phrase) {
        byte[] member =
                proto(1, MemberChangesTest.FIRST_ID, 2, "pd1", 3, "http://h1:2380", 4, pd.url());
        pd.on("MemberList", call -> call.reply(proto(1, proto(1, 7), 2, member)));
        String feeds = "/tidb/cdc/a/default/changefeed/";
        Map<String, String> records =
                Map.of(
                        feeds + "status/orders",
                        "{\"checkpoint-ts\":" + (hoursAgo(hours) + 1) + "}",
                        feeds + "status/current",
                        "{\"checkpoint-ts\":" + hoursAgo(0) + "}",
                        feeds + "status/lost",
                        "{\"checkpoint-ts\":" + hoursAgo(99) + "}",
                        feeds + "info/orders",
                        "secret",
                        "/tidb/br-stream/info/pitr",
                        "secret");
        List<String> sent = new CopyOnWriteArrayList<>();
        pd.on(
                "Range",
                call -> {
                    List<Object> pairs = new ArrayList<>();
                    records.forEach((key, value) -> {
                        if (key.startsWith(call.request().text(1))) {
                            String shown = call.request().number(8) == 1 ? "" : value;
                            sent.add(shown);
                            pairs.addAll(List.of(2, proto(1, key, 5, shown)));
                        }
                    });
                    call.reply(proto(pairs.toArray()));
                });
        Object service =
                Map.of(
                        "service_id",
                        id,
                        "safe_point",
                        hoursAgo(hours),
                        "expired_at",
                        now.getEpochSecond() + ttlHours * 3_600 + 1_800);
        pd.get(
                "v1/gc/safepoint",
                Json.compact(
                        Map.of(
                                "gc_safe_point",
                                hoursAgo(hours),
                                "service_gc_safe_points",
                                List.of(service))));
        String found = findings();
        assertTrue(found.startsWith("gc\t" + verdict) && found.contains(phrase), found);
        assertEquals(
                id.startsWith("ticdc"),
                run("service-gc-safepoint -o table").contains("changefeed orders"));
        assertFalse(sent.contains("secret"));
    }

    @ParameterizedTest
    @CsvSource({"30, 1d6h", "13, 13h"})
    void theServerOfAnOldTransactionIsNamedByItsAddress(long hours, String age) {
        unified(hours, hours, 1, 900);
        pd.on(
                "Range",
                call -> {
                    String key = call.request().text(1);
                    call.reply(
                            proto(
                                    2,
                                    key.equals("/tidb/server/info/uuid")
                                            ? proto(
                                                    1,
                                                    key,
                                                    5,
                                                    "{\"ip\":\"10.0.0.7\",\"listening_port\":4000}")
                                            : proto(
                                                    1,
                                                    key + "uuid",
                                                    5,
                                                    Long.toString(hoursAgo(hours)))));
                });
        String found = findings();
        assertTrue(found.contains("the TiDB server 10.0.0.7:4000 has run for " + age), found);
    }

    @ParameterizedTest
    @CsvSource({
        "ticdc-a-NOW, 900, ok, false",
        "ticdc-a-NOW-creating-default_feed-7, 900, ok, false",
        "ticdc-a-7 ticdc-a-NOW, -900, ok, false",
        "ticdc-a-7, 900, warning, false",
        "ticdc-a-7 ticdc-b-NOW, 900, warning, false",
        "ticdc-a-7 ticdc-a-NOW, 900, warning, true"
    })
    void ticdcSafePointsOfAnEarlierClusterId(
            String ids, long ttl, String verdict, boolean deletes) {
        byte[] member =
                proto(1, MemberChangesTest.FIRST_ID, 2, "pd1", 3, "http://h1:2380", 4, pd.url());
        pd.on("MemberList", call -> call.reply(proto(1, proto(1, -2L), 2, member)));
        List<Object> services = new ArrayList<>();
        for (String id : ids.replace("NOW", Long.toUnsignedString(-2)).split(" ", -1)) {
            services.add(
                    Map.of(
                            "service_id",
                            id,
                            "safe_point",
                            hoursAgo(0),
                            "expired_at",
                            now.getEpochSecond() + ttl));
        }
        pd.get(
                "v1/gc/safepoint",
                Json.compact(
                        Map.of("gc_safe_point", hoursAgo(2), "service_gc_safe_points", services)));
        String found = findings();
        assertTrue(found.startsWith("gc\t" + verdict), found);
        assertEquals(deletes, found.contains("service-gc-safepoint delete ticdc-a-7"), found);
    }
}
