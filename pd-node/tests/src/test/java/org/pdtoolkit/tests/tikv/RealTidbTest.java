package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Runs real TiDB and TiKV on three members: bootstrap, DDL, a placement policy, a resource group,
 * pdctl's table names, a kill -9 of the PD leader, and GC.
 *
 * <p>{@code TIDB_SERVER} and {@code TIKV_SERVER} are the absolute paths of the programs, and {@code
 * mysql} must be in PATH. Logs and data stay in {@code target/real-tidb-*}. With {@code
 * -Dtestdata.rewrite=true}, the test records the responses that pdctl's {@code TableTest} replays.
 */
@Tag("long")
@Tag("real")
class RealTidbTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path RECORDING =
            Path.of("../../pdctl/src/test/resources/tidb/responses.txt");
    private static final Duration POLL = Duration.ofSeconds(1);

    private static final String SCHEMA =
            """
            set global tidb_enable_auto_analyze = off;
            create database shop;
            create database `我的 库`;
            create placement policy one_copy constraints='{"+zone=z1": 1}';
            use shop;
            create table orders (id bigint primary key, user int, note varchar(100));
            insert into orders values (1, 7, 'a'), (2000000, 9, 'b');
            alter table orders add index idx_user (user);
            split table orders by (1000000), (1500000);
            split table orders index idx_user by (8);
            create table visits (id bigint, code varchar(20), primary key (code, id) clustered,
                key idx_id (id), unique key idx_code (code) global)
                partition by hash (id) partitions 4;
            alter table visits truncate partition p1;
            create table `我的 库`.`订单 2026` (id int primary key) placement policy = one_copy;
            create table `=a/b<c>` (id int primary key);
            create view recent as select id from orders;
            """;

    /** Each table's regions and size, as TiDB counts them. It also lists views, unlike pdctl. */
    private static final String REGION_STATUS =
            """
            select db_name, table_name, count(*), sum(approximate_size) from
            (select distinct db_name, table_name, region_id, approximate_size
             from information_schema.tikv_region_status where db_name in ('shop', '我的 库')
             and table_name != 'recent') r
            group by db_name, table_name order by db_name, table_name
            """;

    private ProcessCluster cluster;
    private TikvProcess tikv;
    private TidbProcess tidb;
    private PdApi pd;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable process : new AutoCloseable[] {tidb, tikv, cluster}) {
            if (process != null) {
                process.close();
            }
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void sqlWorksAndPdctlAgreesWithTidb() throws Exception {
        start();
        tidb.sql(SCHEMA);
        thePolicyIsMet();
        theResourceGroupIsStored();
        theTablesAgree();
        keysHaveNames();
        if (Boolean.getBoolean("testdata.rewrite")) {
            record();
        }
        commitsSurviveTheLeader();
        gcRemovesTheRulesOfADroppedTable();
        tikv.check();
    }

    private void start() throws IOException {
        String tidbBinary = System.getenv().getOrDefault("TIDB_SERVER", "");
        String tikvBinary = System.getenv().getOrDefault("TIKV_SERVER", "");
        if (tidbBinary.isEmpty() || tikvBinary.isEmpty()) {
            abort("RealTidbTest skipped: set TIDB_SERVER and TIKV_SERVER to the programs' paths");
        }
        Path directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-tidb-");
        cluster = new ProcessCluster(ClusterSpec.of(List.of("file", "h2", "file"), directory));
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        pd = new PdApi(cluster.endpoints());

        tikv = new TikvProcess(tikvBinary, directory.resolve("tikv"), cluster.clientUrls());
        tikv.start();
        pd.call(
                "POST",
                "/store/"
                        + Await.value(
                                "the store",
                                () -> pd.get("/stores").at("/stores/0/store/id"),
                                JsonNode::isNumber)
                        + "/label",
                "{\"zone\":\"z1\"}");
        pd.call("POST", "/config", "{\"max-replicas\":1}");
        tidb = new TidbProcess(tidbBinary, directory.resolve("tidb"), cluster.clientUrls());
        tidb.awaitReady();
    }

    private String pdctl(String line) {
        Pdctl.Output output =
                Pdctl.inProcess(Map.of("PD_ADDR", String.join(",", cluster.clientUrls())), line);
        assertEquals(0, output.exitCode(), line + ": " + output.err());
        return output.out();
    }

    private void thePolicyIsMet() throws IOException {
        Await.until(
                "the policy",
                () ->
                        tidb.value("show placement for table `我的 库`.`订单 2026`")
                                .endsWith("SCHEDULED"));
        JsonNode table = JSON.readTree(pdctl("table '我的 库.订单 2026'"));
        assertEquals("one_copy", table.path("policy").asText());
        assertEquals("TiDB_DDL_" + table.path("id"), table.at("/rules/0/group_id").asText());
        assertEquals(0, table.at("/rules/0/unmet_regions").asInt(-1), table.toString());
    }

    private void theResourceGroupIsStored() {
        assertEquals(
                "2",
                tidb.value(
                        "create resource group batch ru_per_sec = 500; set resource group batch;"
                                + " select count(*) from shop.orders"));
        assertEquals(
                "500",
                tidb.value(
                        "select ru_per_sec from information_schema.resource_groups where name ="
                                + " 'batch'"));
    }

    /** Sizes arrive with later heartbeats, so both sides are read until they agree. */
    private void theTablesAgree() throws IOException {
        String fields = "[.database, .table, .regions, .size_mib] | @tsv";
        List<List<String>> both =
                Await.value(
                        "the same figures as tikv_region_status",
                        POLL,
                        () ->
                                List.of(
                                        tidb.sql(REGION_STATUS),
                                        pdctl(
                                                        "table -o raw --jq '.[] | select(.database"
                                                                + " == \"shop\" or .database =="
                                                                + " \"我的 库\") | "
                                                                + fields
                                                                + "'")
                                                .lines()
                                                .sorted()
                                                .toList(),
                                        Stream.of(
                                                        "'shop.=a/b<c>'",
                                                        "shop.orders",
                                                        "SHOP.Visits",
                                                        "'`我的 库`.`订单 2026`'")
                                                .map(name ->
                                                        pdctl(
                                                                        "table " + name + " -o raw"
                                                                                + " --jq '" + fields
                                                                                + "'")
                                                                .strip())
                                                .toList()),
                        lists -> lists.stream().distinct().count() == 1);
        assertEquals(4, both.get(0).size());
        for (JsonNode partition : JSON.readTree(pdctl("table shop.visits")).path("partitions")) {
            assertEquals(
                    tidb.value(
                            "select count(distinct region_id) from"
                                    + " information_schema.tikv_region_status where table_name ="
                                    + " 'visits' and partition_name = "
                                    + partition.path("name")),
                    partition.path("regions").asText());
        }
    }

    private void keysHaveNames() {
        String regions = pdctl("region --table shop.orders -o table --names");
        assertTrue(
                regions.contains("shop.orders row 1500000")
                        && regions.contains("shop.orders idx_user(8"),
                regions);
        assertTrue(pdctl("region -o table --names").contains("shop.visits(p3)"));
        assertTrue(pdctl("key t281474976710654 --names").contains("mysql.tidb_ddl_job"));
        Await.until(
                "the split in the history",
                () ->
                        pdctl("events --table shop.orders --names")
                                .contains("shop.orders row 1000000"));
    }

    private void commitsSurviveTheLeader() {
        tidb.sql("insert into shop.orders values (3, 3, 'before')");
        cluster.node(cluster.awaitLeader()).kill();
        tidb.sql(
                "insert into shop.orders values (4, 4, 'after'); create table shop.later (id int)");
        assertEquals("4", tidb.value("select count(*) from shop.orders"));
        assertTrue(pdctl("table shop").contains("\"later\""));
    }

    /** TiDB keeps data for at least ten minutes, so the drop is dated back by an hour. */
    private void gcRemovesTheRulesOfADroppedTable() throws IOException {
        String id = JSON.readTree(pdctl("table '我的 库.订单 2026'")).path("id").asText();
        tidb.sql("drop table `我的 库`.`订单 2026`");
        assertFalse(
                pdctl("key --names t" + id).contains("name:"), "a dropped table has only its id");
        String ranges =
                "select count(*) from mysql.gc_delete_range where element_id is not null and"
                        + " start_key like '74%"
                        + Long.toHexString(Long.parseLong(id))
                        + "'";
        Await.until("the range to delete", () -> !tidb.value(ranges).equals("0"));
        tidb.sql(
                """
                update mysql.gc_delete_range set ts = ts - (3600000 << 18);
                update mysql.tidb set variable_value = '1m0s'
                where variable_name = 'tikv_gc_run_interval';
                """);
        Await.until(
                "GC",
                Duration.ofMinutes(10),
                () -> !pd.call("GET", "/config/rules", "").contains("TiDB_DDL_" + id));
        Await.until(
                "the GC safe point",
                () -> pd.get("/gc/safepoint").path("gc_safe_point").asLong() > 0);
    }

    /** Saves TiDB's responses about the tables, PD's about their regions, and TiDB's figures. */
    private void record() throws IOException, InterruptedException {
        List<String> ids =
                tidb.sql(
                        "select tidb_table_id from information_schema.tables where table_schema in"
                                + " ('shop', '我的 库')");
        List<String> paths =
                new ArrayList<>(
                        List.of(
                                "/status",
                                "/schema",
                                "/schema?table_ids=" + String.join(",", ids),
                                "/schema/shop/orders",
                                "/schema/shop/visits",
                                "/schema/shop/recent",
                                "/schema/shop/order",
                                "/schema/shp/orders",
                                "/db-table/99999"));
        for (String database : tidb.sql("show databases")) {
            if (!database.endsWith("_SCHEMA")) {
                paths.add("/schema/" + segment(database) + "?id_name_only=true");
            }
        }
        paths.add("/schema/" + segment("我的 库") + "/" + segment("订单 2026"));
        ids.forEach(id -> paths.add("/db-table/" + id));
        StringBuilder text = new StringBuilder();
        for (String path : paths) {
            HttpResponse<String> response = tidb.get(path);
            text.append(
                    "tidb "
                            + path
                            + " "
                            + response.statusCode()
                            + " "
                            + (response.statusCode() == 200
                                    ? JSON.readTree(response.body())
                                    : response.body())
                            + "\n");
        }
        for (String path :
                List.of(
                        "/regions/key?key=&limit=10240",
                        "/stores?state=0&state=1&state=2",
                        "/config",
                        "/config/placement-rule",
                        "/hotspot/regions/write",
                        "/hotspot/regions/read")) {
            text.append("pd /pd/api/v1" + path + " 200 " + pd.get(path) + "\n");
        }
        tidb.sql(REGION_STATUS)
                .forEach(row -> text.append("sql tikv_region_status 0 " + row + "\n"));
        Files.createDirectories(RECORDING.getParent());
        Files.writeString(RECORDING, text);
    }

    private static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
