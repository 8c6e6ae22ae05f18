package org.pdtoolkit.pdapi.http.operator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.OperatorControl;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.store.SchedulingPersister;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.http.region.RegionSchedulingEndpoints;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.JsonTree;

/** Tests invalid scheduler settings and operator arguments, in requests and in stored records. */
class SchedulerInputTest {
    private static final List<String> HOSTILE =
            List.of(
                    "-1",
                    "0",
                    "0.5",
                    "2147483648",
                    "9223372036854775807",
                    "18446744073709551617",
                    "1e308",
                    "1e999",
                    "-1e999",
                    "\"NaN\"",
                    "\"\"",
                    "\"-1h\"",
                    "\"2000000h\"",
                    "null",
                    "true",
                    "[]",
                    "[null]",
                    "[1]",
                    "{}",
                    "[{\"start-key\":\"7a\",\"end-key\":\"61\"}]");
    private static final String EVICT = "evict-leader-scheduler";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final AdapterTimer timer = new AdapterTimer();
    private ScriptedScheduling cluster;
    private Router router;

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        lead(Map.of(KeyPath.CONFIG, Bytes.utf8("{}")));
    }

    @AfterEach
    void close() {
        timer.close();
    }

    /**
     * Starts a new leader with the given stored key-value records, four stores and four hot
     * regions.
     */
    private void lead(Map<String, Bytes> records) {
        cluster = new ScriptedScheduling(new ConfigRecords(), new SchedulerRecords());
        for (long id = 1; id <= 4; id++) {
            state().stores().put(new Store(StoreInfo.of(id, "store" + id, Map.of())));
            cluster.scheduling.storeHeartbeat(id, StoreStats.ofSpace(1L << 40, 1L << 39, 1L << 30));
        }
        for (int i = 0; i < 20; i++) {
            long id = 1 + i % 4;
            List<Peer> peers =
                    LongStream.rangeClosed(1, 3)
                            .mapToObj(s -> new Peer(10 * id + s, s, PeerRole.VOTER, false))
                            .toList();
            cluster.submitHeartbeat(
                    Region.builder(id)
                            .span(new KeySpan(Bytes.utf8("k" + id), Bytes.utf8("k" + (id + 1))))
                            .peers(peers)
                            .leader(peers.get(0))
                            .flow(new RegionFlow(96, 1 << 20, 1 << 30, 1 << 20, 0, 0, 0, 0, 60))
                            .reported(true)
                            .build());
        }
        // Load the scheduler records first, so that every scheduler starts with its stored
        // configuration.
        new TreeMap<>(records).descendingMap().forEach(cluster::with);
        router = new Router();
        new RegionSchedulingEndpoints(placement, cluster, new RegionRequests(cluster, timer))
                .addTo(router);
        GoTimes times = new GoTimes(() -> 0, () -> 0);
        SchedulerRequests schedulers = new SchedulerRequests(cluster);
        new OperatorEndpoints(placement, new OperatorControl(cluster, times::text), times)
                .addTo(router);
        new SchedulerEndpoints(placement, schedulers, times).addTo(router);
        new SchedulerConfigEndpoints(schedulers).addTo(router);
    }

    private Cluster state() {
        return cluster.scheduling.cluster();
    }

    private Map<String, Bytes> records() {
        return cluster.records().paths().stream()
                .collect(Collectors.toMap(path -> path, cluster.records()::get));
    }

    private String send(String request, String body) {
        String[] parts = request.split(" ", 2);
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        HttpCall call =
                new HttpCall(
                        parts[0],
                        "/pd/api/v1" + parts[1],
                        List.of(),
                        json,
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8).strip();
    }

    private void accepted(String request, String body) {
        String response = send(request, body);
        assertTrue(response.startsWith("200"), response);
    }

    private List<String> invalidRecords() {
        return state().failures().invalidRecords().stream()
                .map(Failures.InvalidRecord::path)
                .toList();
    }

    /**
     * Runs the schedulers. No failure listener is set, so an exception in a scheduler fails the
     * test.
     */
    private void schedule() {
        state().stores().all().forEach(store -> store.heartbeat(store.stats(), state().now()));
        cluster.scheduling.tick(state().now() + 6_000, () -> false);
        cluster.scheduling.operators().cancelAll(CancelReason.ADMIN_STOP);
        new SchedulingPersister(cluster, new StoreDirectory(cluster)).persistChanges().join();
    }

    @ParameterizedTest
    @EnumSource(names = {"BALANCE_LEADER", "EVICT_LEADER"})
    @Tag("slow")
    void hostileSettingsOfTheCommonSchedulers(SchedulerType type) {
        eachValueIsRefusedOrLoadsAndRuns(type);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void hostileSettingsOfEveryScheduler(SchedulerType type) {
        eachValueIsRefusedOrLoadsAndRuns(type);
    }

    private void eachValueIsRefusedOrLoadsAndRuns(SchedulerType type) {
        send("DELETE /schedulers/balance-hot-region-scheduler", "");
        send(
                "POST /schedulers",
                ("{'name':'%s','store_id':1,'store-id':'1,2,4','store-leader-id':'2',"
                                + "'range_name':'r','start_key':'a','end_key':'z','start-key':'a',"
                                + "'end-key':'z',"
                                + "'rule':'peer-scatter','engine':'tikv','alias':'j'}")
                        .formatted(type.text()));
        String name = type == SchedulerType.SCATTER_RANGE ? type.text() + "-r" : type.text();
        schedule();
        Map<String, Bytes> initial = records();
        Map<String, Object> config = cluster.scheduling.schedulers().get(name).config();
        Set<String> settings = new TreeSet<>(config.keySet());
        settings.addAll(List.of("store_id", "ranges"));
        for (String setting : settings) {
            for (String value : HOSTILE) {
                String input = "{\"%s\":%s}".formatted(setting, value);
                lead(initial);
                String response = send("POST /scheduler-config/" + name + "/config", input);
                if (!response.startsWith("200")) {
                    assertEquals(initial, records(), input);
                }
                lead(records());
                assertEquals(List.of(), invalidRecords(), input);
                assertDoesNotThrow(this::schedule, input);

                // Also write the same value directly to storage, as an earlier version could have
                // done.
                Map<String, Object> edited = new TreeMap<>(config);
                edited.put(setting, "VALUE");
                Map<String, Bytes> stored = new TreeMap<>(initial);
                stored.put(
                        "scheduler_config/" + name,
                        Bytes.utf8(JsonTree.encode(edited).toUtf8().replace("\"VALUE\"", value)));
                lead(stored);
                assertTrue(cluster.scheduling.schedulers().names().contains(name), input);
                assertDoesNotThrow(this::schedule, "stored " + input);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
hot-region | {'max-peer-number':-1}             | range [0, 1000000]
hot-region | {'min-hot-byte-rate':1e300}        | invalid min-hot-byte-rate
hot-region | {'great-dec-ratio':1.5}            | range [0, 1]
hot-region | {'history-sample-interval':'-1s'}  | range [0s, 24h0m0s]
leader     | {'batch':5,'ranges':[{'start-key':'62','end-key':'61'}]} | not below
""")
    void aSettingOutsideItsRangeIsRefused(String balance, String body, String reason) {
        refused("POST /scheduler-config/balance-" + balance + "-scheduler/config", body, reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
evict-leader       | 'store_id':1.5                                   | store id
grant-leader       | 'store_id':18446744073709551617                  | store id
shuffle-hot-region | 'limit':-3                                       | limit
scatter-range      | 'range_name':'r','start_key':'z','end_key':'a'   | not below
scatter-range      | 'range_name':'r/s','start_key':'a','end_key':'z' | URL path
""")
    void aSchedulerWithABadArgumentIsNotCreated(String type, String fields, String reason) {
        refused("POST /schedulers", "{'name':'" + type + "-scheduler'," + fields + "}", reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    transfer-leader | 'to_store_id':2.5                             | to_store_id
                    remove-peer     | 'store_id':18446744073709551618               | store_id
                    transfer-region | 'to_store_ids':[1.5],'peer_roles':['leader']  | store ids
                    transfer-region | 'to_store_ids':[1],'peer_roles':['lerner']    | peer role
                    split-region    | 'policy':'usekey'                             | needs a key
                    split-region    | 'policy':'usekey','keys':['6b3131','7a']      | not inside
                    """)
    void anOperatorWithABadArgumentIsNotStarted(String name, String fields, String reason) {
        refused("POST /operators", "{'region_id':1,'name':'" + name + "'," + fields + "}", reason);
        assertNull(cluster.scheduling.operators().get(1));
    }

    private void refused(String request, String body, String reason) {
        Map<String, Bytes> before = records();
        String response = send(request, body);
        assertTrue(response.startsWith("400") && response.contains(reason), response);
        assertEquals(before, records());
    }

    @Test
    void theLongestPauseDoesNotWrapAround() {
        accepted("POST /schedulers/all", "{'delay':9223372036854775807}");

        assertEquals(5, cluster.scheduling.schedulers().paused().size());
    }

    @Test
    @Tag("slow")
    void theNumberOfSchedulersAndJobsIsBounded() {
        String range = "{'name':'scatter-range','range_name':'r%d','start_key':'','end_key':''}";
        String job =
                "{'name':'balance-range-scheduler','rule':'peer-scatter','engine':'tikv',"
                        + "'alias':'j%d','start-key':'a','end-key':'z'}";
        for (String body : List.of(job, range)) {
            for (int i = 0; send("POST /schedulers", body.formatted(i)).startsWith("200"); i++) {
                assertTrue(i < 256);
            }
            refused("POST /schedulers", body.formatted(999), "256");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"store-id-ranges\":{\"1\":", "[]", "{\"store-id-ranges\":{\"x\":[]}}"})
    void aBadRecordIsReportedAndKeptUntilARequestCorrectsIt(String bad) {
        accepted("POST /schedulers", "{'name':'" + EVICT + "','store_id':1}");
        accepted("POST /scheduler-config/balance-leader-scheduler/config", "{'batch':7}");
        Map<String, Bytes> stored = new TreeMap<>(records());
        stored.put("scheduler_config/" + EVICT, Bytes.utf8(bad));

        for (String correction :
                List.of(
                        "POST /scheduler-config/" + EVICT + "/config",
                        "DELETE /schedulers/" + EVICT)) {
            lead(stored);
            schedule();
            assertEquals(List.of("scheduler_config/" + EVICT), invalidRecords());
            assertEquals(
                    7L,
                    cluster.scheduling
                            .schedulers()
                            .get("balance-leader-scheduler")
                            .config()
                            .get("batch"));
            assertTrue(state().stores().get(1).leaderInPaused());

            accepted(correction, "{'store_id':2}");
            lead(records());
            assertEquals(List.of(), invalidRecords());
        }
    }

    @Test
    void listedSchedulersThatCannotStartAreRemovedOrAddedAgain() {
        String config =
                "{'schedule':{'schedulers-v2':[{'type':'evict-leader','args':['x']},"
                        + "{'type':'grant-leader'}]}}";
        lead(Map.of(KeyPath.CONFIG, Bytes.utf8(config.replace('\'', '"'))));
        assertEquals(List.of(KeyPath.CONFIG), invalidRecords());

        accepted("POST /schedulers", "{'name':'" + EVICT + "','store_id':1}");
        accepted("DELETE /schedulers/grant-leader-scheduler", "");

        assertEquals(List.of(), invalidRecords());
        assertEquals(6, cluster.scheduling.schedulers().list().size());
    }

    /** DISTRIBUTE TABLE sends a range for each partition, and lists their names in the alias. */
    @Test
    @Tag("slow")
    void theLargestJobsOfTidbAreAcceptedAndLeaveTheSettingsSmall() {
        String starts =
                LongStream.range(0, 8_192)
                        .mapToObj(i -> "t%016da".formatted(i))
                        .collect(Collectors.joining(","));
        String job =
                "{'name':'balance-range-scheduler','rule':'peer-scatter','engine':'tikv',"
                        + "'alias':'shop.t%d.partition(%s)','start-key':'%s','end-key':'%s'}";
        for (int id = 0; id < 4; id++) {
            accepted(
                    "POST /schedulers",
                    job.formatted(id, "p".repeat(8_192 * 65), starts, starts.replace('a', 'b')));
            accepted("DELETE /scheduler-config/balance-range-scheduler/job?job-id=" + id, "");
        }
        assertTrue(records().get(KeyPath.CONFIG).size() < 20_000);
        lead(records());
        assertEquals(List.of(), invalidRecords());
        List<?> jobs =
                (List<?>)
                        cluster.scheduling.schedulers().get("balance-range-scheduler").apiConfig();
        assertEquals(3, jobs.size(), "ended jobs make room");
    }
}
