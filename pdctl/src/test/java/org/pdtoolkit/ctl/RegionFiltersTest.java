package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.EncodedKey;

/** Tests the filters, the order and the states of {@code region}. Stores 4 and 5 are silent. */
class RegionFiltersTest {
    private static final String API = "GET /pd/api/v1/";
    private static final int STORES = 7;

    private final PdServer pd = PdServer.abbreviated();

    /** A region whose first store leads. Ten regions in a row make a table. */
    private record Sample(
            int position,
            int id,
            List<Integer> stores,
            int mib,
            int written,
            boolean pending,
            boolean last) {
        String json() {
            return ("{\"id\":%d,\"start_key\":\"%s\","
                            + "\"end_key\":\"%s\","
                            + "\"epoch\":{\"conf_ver\":3,\"version\":41},"
                            + "\"peers\":[%s],\"leader\":%s,%s"
                            + "\"cpu_usage\":0,\"read_bytes\":0,\"approximate_keys\":0,"
                            + "\"written_bytes\":%d,\"approximate_size\":%d}")
                    .formatted(
                            id,
                            position == 0 ? "" : key(position),
                            last ? "" : key(position + 1),
                            stores.stream().map(Sample::peer).collect(Collectors.joining(",")),
                            peer(stores.get(0)),
                            pending ? "\"pending_peers\":[" + peer(stores.get(1)) + "]," : "",
                            written,
                            mib);
        }

        private static String peer(int store) {
            return "{\"id\":%d,\"store_id\":%d}".formatted(100 + store, store);
        }

        private static String key(int position) {
            Bytes table =
                    Bytes.utf8("t").concat(Bytes.ofLong(Long.MIN_VALUE + 100 + position / 10));
            return RegionScan.hex(
                    EncodedKey.encode(
                            position % 10 == 0
                                    ? table
                                    : table.concat(Bytes.utf8("_r"))
                                            .concat(Bytes.ofLong(Long.MIN_VALUE + position))));
        }

        boolean lacksQuorum() {
            return 2 * stores.stream().filter(store -> store == 4 || store == 5).count()
                    >= stores.size();
        }

        /** There are three zones. */
        boolean isBadlyIsolated() {
            List<Integer> zones = stores.stream().map(store -> store % 3).toList();
            return zones.stream()
                    .anyMatch(zone -> Collections.frequency(zones, zone) > (zones.size() + 2) / 3);
        }
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private static String list(List<Sample> regions, Predicate<Sample> wanted) {
        return RegionLists.json(regions.stream().filter(wanted).map(Sample::json).toList());
    }

    private List<Sample> serveRandom(int count, Random random) {
        List<Integer> ids = new ArrayList<>(IntStream.rangeClosed(1, count).boxed().toList());
        Collections.shuffle(ids, random);
        List<Sample> regions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<Integer> stores =
                    new ArrayList<>(IntStream.rangeClosed(1, STORES).boxed().toList());
            Collections.shuffle(stores, random);
            regions.add(
                    new Sample(
                            i,
                            ids.get(i),
                            stores.subList(0, 2 + random.nextInt(3)),
                            1 + random.nextInt(99),
                            random.nextInt(9),
                            random.nextInt(4) == 0,
                            i == count - 1));
        }
        return serve(regions);
    }

    private List<Sample> serve(List<Sample> regions) {
        List<String> stores = new ArrayList<>();
        for (int store = 1; store <= STORES; store++) {
            int id = store;
            boolean silent = id == 4 || id == 5;
            pd.on(
                    API + "regions/store/" + id,
                    200,
                    list(regions, one -> one.stores().contains(id)));
            stores.add(
                    ("{\"store\":{\"id\":%d,\"address\":\"tikv%1$d:20160\","
                                    + "\"state_name\":\"%s\",\"labels\":["
                                    + "{\"key\":\"zone\",\"value\":\"z%d\"}],"
                                    + "\"last_heartbeat\":%d000000000},"
                                    + "\"status\":{\"capacity\":\"1TiB\","
                                    + "\"available\":\"900GiB\",\"region_count\":%d}}")
                            .formatted(
                                    id,
                                    silent ? "Disconnected" : "Up",
                                    id % 3,
                                    Instant.now().getEpochSecond() - (silent ? 60 : 0),
                                    regions.size() / 3));
        }
        String all = list(regions, any -> true);
        pd.on(API + "stores?*", 200, "{\"stores\":" + stores + "}")
                .on(API + "regions/key?*", 200, all)
                .on(API + "regions/size?*", 200, all)
                .on(API + "regions/writeflow?*", 200, all)
                .on(API + "regions/store/99", 200, list(regions, any -> false))
                .on(
                        API + "regions/count",
                        200,
                        "{\"count\":" + regions.size() + ",\"regions\":null}")
                .on(API + "regions/check/pending-peer", 200, list(regions, Sample::pending))
                .on(
                        API + "regions/check/miss-peer",
                        200,
                        list(regions, one -> one.stores().size() < 3))
                .on(API + "config/replicate", 200, "{\"location-labels\":\"zone\"}");
        return regions;
    }

    private String[] line(String words) {
        return ("-u " + pd.url() + " --tidb off region " + words).split(" +");
    }

    @Test
    void anyCombinationSelectsWhatAPlainFilterSelects() {
        Random random = new Random(1);
        List<Sample> regions = serveRandom(60, random);
        for (int round = 0; round < 200; round++) {
            Map<String, Predicate<Sample>> filters = filters(random);
            filters.keySet().removeIf(flag -> random.nextInt(4) > 0);
            Stream<Sample> expected =
                    regions.stream()
                            .filter(one ->
                                    filters.values().stream().allMatch(filter -> filter.test(one)));
            String sort = List.of("", "size", "write").get(random.nextInt(3));
            if (!sort.isEmpty()) {
                expected =
                        expected.sorted(
                                Comparator.comparing((Sample one) ->
                                                sort.equals("size") ? -one.mib() : -one.written())
                                        .thenComparing(Sample::id));
            }
            int limit = random.nextBoolean() ? 1 + random.nextInt(9) : 20_000;
            String words =
                    String.join(" ", filters.keySet())
                            + (sort.isEmpty() ? "" : " --sort " + sort)
                            + " --limit "
                            + limit;

            Cli cli = Cli.run(line(words));

            List<Sample> shown = expected.limit(limit).toList();
            assertEquals(list(shown, any -> true) + "\n", cli.out(), words + ": " + cli.err());
            assertTrue(
                    cli.err()
                            .startsWith(
                                    (shown.isEmpty() ? "none" : shown.size()) + " of 60 regions"),
                    cli.err());
        }
    }

    private static Map<String, Predicate<Sample>> filters(Random random) {
        Map<String, Predicate<Sample>> filters = new LinkedHashMap<>();
        int[] stores = random.ints(5, 1, STORES + 1).toArray();
        int second = random.nextBoolean() ? stores[0] : stores[1];
        filters.put(
                "--store " + stores[0] + "," + second,
                one -> one.stores().contains(stores[0]) || one.stores().contains(second));
        filters.put(
                "--not-store " + stores[2] + "," + stores[3],
                one -> !one.stores().contains(stores[2]) && !one.stores().contains(stores[3]));
        filters.put("--leader " + stores[4], one -> one.stores().get(0) == stores[4]);
        int peers = random.nextInt(4);
        filters.put(
                "--peers " + List.of("3", "!=3", "<3", ">=3").get(peers),
                one ->
                        List.of(
                                        one.stores().size() == 3,
                                        one.stores().size() != 3,
                                        one.stores().size() < 3,
                                        one.stores().size() >= 3)
                                .get(peers));
        int mib = 1 + random.nextInt(60);
        filters.put("--min-size " + mib + "MiB", one -> one.mib() >= mib);
        filters.put("--max-size " + (mib + 30) + "MiB", one -> one.mib() <= mib + 30);
        int table = random.nextInt(6);
        filters.put("--table t" + (100 + table), one -> one.position() / 10 == table);
        Map<String, Predicate<Sample>> checks = new TreeMap<>();
        checks.put("pending-peer", Sample::pending);
        checks.put("miss-peer", one -> one.stores().size() < 3);
        checks.put("no-quorum", Sample::lacksQuorum);
        checks.put(
                "no-leader",
                one -> one.lacksQuorum() || List.of(4, 5).contains(one.stores().get(0)));
        checks.put("isolation", Sample::isBadlyIsolated);
        checks.keySet().removeIf(check -> random.nextInt(3) > 0);
        if (!checks.isEmpty()) {
            filters.put(
                    "--check " + String.join(",", checks.keySet()),
                    one -> checks.values().stream().anyMatch(check -> check.test(one)));
        }
        return filters;
    }

    @Test
    void aLongListIsOneDocument() {
        List<Sample> regions =
                IntStream.range(0, 10_001)
                        .mapToObj(i -> new Sample(i, i + 1, List.of(1), 1, 0, false, i == 10_000))
                        .toList();
        String all = list(regions, any -> true);
        pd.on(API + "regions/key?*", 200, all);

        assertEquals(all + "\n", Cli.run(line("--peers 1")).out());
        assertEquals(Json.pretty(Json.parse(all)), Cli.run(line("--peers 1 -o json")).out());
        assertEquals(10_002, Cli.run(line("--peers 1 -o table")).out().lines().count());
    }

    /** As with TiKV in its first ten minutes, no region has reported a peer as down. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    region --check down-peer,pending-peer | no heartbeat from stores 4
                    region check down-peer                | no heartbeat from stores 4
                    region --check no-quorum              | 130 .*no quorum
                    region --store 5                      | 130 .*no quorum
                    table t100                            | START KEY 130 has no quorum.*unavailable
                    """)
    void noViewGivesAnAllClearBeforeTheRegionsReport(String words, String says) {
        List<Sample> regions =
                serve(
                        IntStream.range(0, 4)
                                .mapToObj(i ->
                                        new Sample(
                                                i,
                                                100 + 10 * i,
                                                List.of(1, 4, i == 3 ? 5 : 2),
                                                64,
                                                0,
                                                false,
                                                i == 3))
                                .toList());
        pd.on(API + "regions/check/down-peer", 200, list(regions, any -> false))
                .on(API + "config", 200, "{\"replication\":{\"max-replicas\":3}}")
                .on(API + "hotspot/regions/write", 200, "{}")
                .on(API + "hotspot/regions/read", 200, "{}");

        Cli cli = Cli.onTerminal(80, ("-u " + pd.url() + " --tidb off " + words).split(" "));

        String all = cli.out() + cli.err();
        assertTrue(all.replaceAll("\\s+", " ").matches(".*" + says + ".*"), all);
        assertTrue(all.lines().allMatch(text -> text.length() <= 80), all);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store list --label zone=z1 --jq [.stores[].store.id]          | [1,4,7]
                    store --sort leaders --jq [.stores[].store.id]                | [4,7,1,2]
                    hot write --limit 1 --jq [.as_leader[].statistics[].region_id] | [8]
                    config show max-replicas                                      | 5
                    config show replication.max-replicas                          | 5
                    """)
    void otherListsTakeTheSameFlags(String words, String expected) {
        String store =
                "{\"store\":{\"id\":%d,\"labels\":[{\"key\":\"zone\",\"value\":\"z%d\"}]},"
                        + "\"status\":{\"leader_count\":%d}}";
        List<String> stores =
                List.of(
                        store.formatted(1, 1, 5),
                        store.formatted(2, 2, 0),
                        store.formatted(4, 1, 70),
                        store.formatted(7, 1, 9));
        pd.on(API + "stores", 200, "{\"stores\":" + stores + "}")
                .on(API + "config", 200, "{\"replication\":{\"max-replicas\":5}}")
                .on(
                        API + "hotspot/regions/write",
                        200,
                        "{\"as_leader\":{\"1\":{\"statistics\":[{\"region_id\":7,\"flow_bytes\":9},"
                                + "{\"region_id\":8,\"flow_bytes\":10}]}}}");

        Cli cli = Cli.run(("-u " + pd.url() + " " + words).split(" "));

        assertEquals(expected, cli.out().replaceAll("\\s", ""), cli.err());
    }

    @Test
    void aTerminalShowsWhatTheLastHeartbeatCannot() {
        Sample dead = new Sample(0, 14, List.of(3, 4, 5), 64, 2_048, false, false);
        serve(List.of(dead, new Sample(1, 15, List.of(1, 2, 4), 0, 0, false, true)));
        pd.on(API + "region/id/14", 200, dead.json());

        String list = Cli.onTerminal(80, line("--sort write --wide")).out();
        String one = Cli.onTerminal(80, line("14")).out();

        assertTrue(
                list.matches(
                        "(?s).*14 .*3\\*, 4 silent,.*2.0 KiB +tikv3:20160 +no"
                                + " quorum.*15 .*not reported.*"),
                list);
        assertTrue(
                one.matches("(?s).*104 +4 +tikv4:20160 +z1 +voter +silent.*State +no quorum.*"),
                one);
        assertTrue((list + one).lines().allMatch(text -> text.length() <= 80), list + one);
        assertFalse(Cli.run(line("14 -o table")).out().contains("silent"));
        Cli small = Cli.run(line("--max-size 1MiB"));
        assertTrue(
                small.err().contains("no heartbeat yet of 1 region")
                        && small.err().contains("none of 2"),
                small.err());
    }

    @ParameterizedTest
    @CsvSource({
        "--store 99, 3",
        "--not-store 99, 3",
        "--leader x, 2",
        "--check down, 2",
        "--peers ~3, 2",
        "--max-size 30, 2",
        "--min-size 3parsec, 2",
        "--sort age, 2",
        "--limit 0, 2",
        "14 --store 1, 2"
    })
    void aWrongValueIsAnErrorAndNotAnEmptyList(String words, int exit) {
        serveRandom(3, new Random(1));
        Cli cli = Cli.run(line(words));
        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
    }

    @Test
    void aMemberWithoutAQuorumDoesNotAskForATikv() {
        pd.on(
                        API + "regions",
                        500,
                        "\"[PD:cluster:ErrNotBootstrapped]TiKV cluster not"
                                + " bootstrapped, please start TiKV first\"")
                .on("GET /health?*", 503, "");
        Cli cli = Cli.run(line(""));
        assertEquals(6, cli.exit());
        assertFalse(cli.err().contains("TiKV"), cli.err());
    }
}
