package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;

/**
 * Makes generated changes through each route of the API, and undoes them with pdctl. About half of
 * the changes are then made again, so that later ones start from ever other settings.
 */
@Tag("slow")
class UndoPropertyTest {
    private static final int CHANGES = Integer.getInteger("undo.changes", 150);
    private static final List<String> GROUPS = List.of("pd", "a.b", "x y");
    private static final List<String> SCHEDULERS =
            List.of(
                    "balance-leader-scheduler",
                    "balance-hot-region-scheduler",
                    "shuffle-region-scheduler",
                    "evict-slow-store-scheduler",
                    "shuffle-leader-scheduler");

    @TempDir private Path directory;
    private final Random random = new Random(Long.getLong("undo.seed", 1));
    private ProcessCluster cluster;
    private String url;

    /** A request below /pd/api/v1/, with ' for each " in its body. */
    private record Change(String method, String path, String body) {}

    @BeforeEach
    void startWithThreeStores() {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).flags(Elections.SLOW).hosted());
        cluster.start();
        url = cluster.leaderUrl();
        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(cluster.channel(url));
        Region region =
                Region.newBuilder()
                        .setId(10)
                        .addPeers(Peer.newBuilder().setId(11).setStoreId(1))
                        .build();
        pd.bootstrap(
                BootstrapRequest.newBuilder()
                        .setHeader(cluster.header())
                        .setStore(store(1))
                        .setRegion(region)
                        .build());
        Await.until("the settings", () -> pdctl("config export").exitCode() == 0);
        for (int id = 2; id <= 3; id++) {
            assertFalse(
                    pd.putStore(
                                    PutStoreRequest.newBuilder()
                                            .setHeader(cluster.header())
                                            .setStore(store(id))
                                            .build())
                            .getHeader()
                            .hasError());
        }
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Store store(int id) {
        return Store.newBuilder()
                .setId(id)
                .setAddress("mock://" + id)
                .setVersion("8.5.0")
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue("z" + id))
                .build();
    }

    private Pdctl.Output pdctl(String line) {
        return Pdctl.inProcess(Map.of("PD_ADDR", url), line);
    }

    private String succeed(String line) {
        Pdctl.Output output = pdctl(line);
        assertEquals(0, output.exitCode(), line + ": " + output);
        return output.out();
    }

    private boolean send(Change change) {
        HttpResponse<String> response =
                TestHttp.plain()
                        .send(
                                change.method(),
                                url + "/pd/api/v1/" + change.path(),
                                change.body().replace('\'', '"'));
        return response.statusCode() == 200;
    }

    private String newest() {
        return succeed("audit --limit 1 --jq .[0].number").strip();
    }

    @Test
    void anyChangeUndoneGivesTheEarlierExport() {
        Set<String> kinds = new TreeSet<>();
        String before = succeed("config export");
        for (int i = 0; i < CHANGES; i++) {
            Change change = generate();
            String after = send(change) ? succeed("config export") : before;
            if (after.equals(before)) {
                continue;
            }
            String number = newest();
            Pdctl.Output undo = pdctl("audit undo --yes " + number);
            assertEquals(
                    0,
                    undo.exitCode(),
                    () -> change + ": " + undo + succeed("audit show " + number));
            assertEquals(before, succeed("config export"), change::toString);
            kinds.add(
                    change.method()
                            + " "
                            + change.path()
                                    .replaceAll(
                                            "(store|rule|schedulers"
                                                    + "|scheduler-config"
                                                    + "|rule_group)/.*?(/(label|weight|limit"
                                                    + "|config|roles))?$",
                                            "$1$2"));
            if (random.nextBoolean() && send(change)) {
                before = succeed("config export");
            }
        }
        assertTrue(kinds.size() >= 15, kinds::toString);

        Path snapshot = directory.resolve("pd.snapshot");
        succeed("snapshot save " + snapshot);
        assertEquals(before, succeed("config export --snapshot " + snapshot));
    }

    @Test
    void emptyValuesAndSideEffectsAreRestored() {
        String before = succeed("config export");
        for (Change change :
                List.of(
                        post("config", "{'keyspace.pre-alloc':['a']}"),
                        post("config", "{'pd-server.runtime-services':'a'}"),
                        post(
                                "config/rules",
                                "[{'group_id':'pd','id':'default','role':'voter','count':5}]"))) {
            assertTrue(send(change), change::toString);
            succeed("audit undo --yes " + newest());
            assertEquals(before, succeed("config export"), change::toString);
        }
    }

    @Test
    void aRefusalSaysWhatToDoInstead() {
        assertRefused(
                post("config", "{'leader-schedule-limit':7}"),
                "has changed since, from 7 to 9",
                post("config", "{'leader-schedule-limit':9}"));
        assertRefused(
                post("config/rule", rule("g", "r", 1)),
                "rule g/r has changed since",
                post("config/rule", rule("g", "r", 2)));
        assertRefused(
                post("config/rule", rule("tiflash", "table-45-r", 1)),
                "ALTER TABLE ... SET TIFLASH REPLICA");
        String many =
                IntStream.range(0, 40)
                        .mapToObj(id -> rule("many", "r" + id, 1))
                        .collect(Collectors.joining(",", "[", "]"));
        assertRefused(post("config/rules", many), "config export --snapshot");
        assertRefused(
                post("config?ttlSecond=60", "{'schedule.max-snapshot-count':3}"),
                "config delete temporary");
        assertRefused(
                post("schedulers", "{'name':'evict-leader-scheduler','store_id':1}"),
                "pdctl scheduler remove");
        assertRefused(
                post("schedulers", "{'name':'shuffle-hot-region-scheduler','limit':3}"),
                "limit differs from its default");
        assertRefused(
                post("schedulers/balance-region-scheduler", "{'delay':60}"), "pdctl audit show");
        assertRefused(post("config", "{'leader-schedule-limit':9}"), "no changed value");
    }

    private void assertRefused(Change change, String advice, Change... later) {
        assertTrue(send(change), change::toString);
        String number = newest();
        Stream.of(later).forEach(other -> assertTrue(send(other)));
        String before = succeed("config export");

        Pdctl.Output undo = pdctl("audit undo --yes " + number);

        assertEquals(7, undo.exitCode(), undo::toString);
        assertTrue(undo.err().contains(advice), undo::toString);
        assertEquals(before, succeed("config export"));
    }

    private static Change post(String path, String body) {
        return new Change("POST", path, body);
    }

    private static String rule(String group, String id, int count) {
        return "{'group_id':'%s','id':'%s','role':'learner','count':%d}"
                .formatted(group, id, count);
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String anyRule(String group, String more) {
        return "{'group_id':'%s','id':'%s','role':'%s','count':%d%s%s%s%s}"
                .formatted(
                        group,
                        any("r", "r.1", "count"),
                        any("voter", "learner"),
                        1 + random.nextInt(2),
                        any(
                                "",
                                ",'index':3",
                                ",'location_labels':['zone'],'isolation_level':'zone'"),
                        any("", ",'start_key':'7480000000000000FF0100000000000000F8'"),
                        any(
                                "",
                                ",'label_constraints':[{'key':'zone'"
                                        + ",'op':'exists'},{'key':'a','op':'notExists'}]",
                                ",'label_constraints':[{'key':'a'"
                                        + ",'op':'notExists'},{'key':'zone','op':'notIn'"
                                        + ",'values':['x']}]"),
                        more);
    }

    private Change generate() {
        int number = 1 + random.nextInt(9);
        String store = "store/" + (1 + random.nextInt(3));
        String group = GROUPS.get(random.nextInt(GROUPS.size()));
        String scheduler = SCHEDULERS.get(random.nextInt(SCHEDULERS.size()));
        List<Change> all = new ArrayList<>(ofSettingsAndStores(store, number));
        all.addAll(ofSchedulersAndRules(scheduler, group, number));
        return all.get(random.nextInt(all.size()));
    }

    private List<Change> ofSettingsAndStores(String store, int number) {
        return List.of(
                post(
                        "config",
                        any(
                                        "{'max-merge-region-size':%d}",
                                        "{'max-merge-region-keys':%d}",
                                        "{'max-store-down-time':'%dh'}",
                                        "{'halt-scheduling':'true'}",
                                        "{'halt-scheduling':'false'}",
                                        "{'keyspace.pre-alloc':['k%d']}",
                                        "{'pd-server.runtime-services':'s%d'}",
                                        "{'pd-server.metric-storage':'http://m%d'}",
                                        "{'pd-server.flow-round-by-digit':%d}")
                                .formatted(number)),
                post(
                        "config/schedule",
                        "{'leader-schedule-limit':%d,'low-space-ratio':0.8%d}"
                                .formatted(number, number)),
                post(
                        "config/replicate",
                        any(
                                "{'max-replicas':3}",
                                "{'max-replicas':5}",
                                "{'location-labels':'zone,host'}",
                                "{'location-labels':''}")),
                post(
                        "config/replication-mode",
                        "{'dr-auto-sync':{'primary':'z%d'}}".formatted(number)),
                post(
                        "config/label-property",
                        ("{'type':'reject-leader','action':'%s'"
                                        + ",'label-key':'zone','label-value':'%s'}")
                                .formatted(any("set", "set", "delete"), any("z1", "z2"))),
                post(
                        store + "/label",
                        "{'%s':'%s'}"
                                .formatted(any("host", "a.b/c", "zone"), any("h1", "no", "01"))),
                new Change("DELETE", store + "/label", any("'host'", "'a.b/c'")),
                post(store + "/weight", "{'leader':%d,'region':0.%d}".formatted(number, number)),
                post(
                        store + "/limit",
                        "{'rate':%d%s}".formatted(number, any("", ",'type':'add-peer'"))),
                post(
                        "stores/limit",
                        "{'rate':%d.5%s}".formatted(number, any("", ",'type':'remove-peer'"))),
                post("members/name/pd1", "{'leader-priority':%d}".formatted(number % 3 - 1)));
    }

    private List<Change> ofSchedulersAndRules(String scheduler, String group, int number) {
        String inPath = group.replace(" ", "%20");
        return List.of(
                post("schedulers", "{'name':'" + scheduler + "'}"),
                new Change("DELETE", "schedulers/" + scheduler, ""),
                post(
                        "scheduler-config/balance-leader-scheduler/config",
                        "{'batch':" + number + "}"),
                post(
                        "scheduler-config/balance-hot-region-scheduler/config",
                        any(
                                "{'min-hot-key-rate':%d}".formatted(number),
                                "{'read-priorities':['key','byte']}",
                                "{'read-priorities':['byte','query']}",
                                "{'forbid-rw-type':'read'}")),
                post(
                        "scheduler-config/shuffle-region-scheduler/roles",
                        any("['leader']", "['follower','learner']")),
                post("config/rule", anyRule(group, "")),
                post(
                        "config/rule",
                        "{'group_id':'pd','id':'default','role':'voter','count':%s}"
                                .formatted(any("3", "5"))),
                new Change("DELETE", "config/rule/" + inPath + "/" + any("r", "r.1", "count"), ""),
                post(
                        "config/rules/batch",
                        "[%s,%s]"
                                .formatted(
                                        anyRule(group, ",'action':'add'"),
                                        anyRule("a.b", ",'action':'del'"))),
                post("config/rule_group", "{'id':'%s','index':%d}".formatted(group, number % 3)),
                post(
                        "config/rules",
                        "[{'group_id':'pd','id':'default','role':'voter','count':%s}]"
                                .formatted(any("3", "5"))),
                new Change("DELETE", "config/rule_group/" + inPath, ""),
                post(
                        "config/placement-rule/a.b",
                        "{'group_id':'a.b','group_index':%d,'rules':[%s]}"
                                .formatted(number % 2, anyRule("a.b", ""))),
                new Change("DELETE", "config/placement-rule/" + any("a.b", "x%20y"), ""));
    }
}
