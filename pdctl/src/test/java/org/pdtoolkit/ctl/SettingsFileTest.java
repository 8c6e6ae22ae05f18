package org.pdtoolkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Json;

/**
 * Tests {@code config export}, {@code diff} and {@code apply} with files and failures that a real
 * server does not produce on demand. {@code SettingsGuideTest} uses a real one.
 */
class SettingsFileTest {
    private static final String GET = "GET /pd/api/v1/";
    private static final String POST = "POST /pd/api/v1/";

    private static final String SCHEDULE =
            """
            {"leader-schedule-limit": 4, "max-snapshot-count": 64, "max-store-down-time": "30m0s",
             "low-space-ratio": 0.8, "high-space-ratio": 0.7, "enable-witness": "false",
             "max-merge-region-size": 1024, "max-merge-region-keys": 10240000,
             "store-limit-version": "v1", "schedulers-v2": [{"type": "balance-leader"}],
             "store-limit": {"1": {"add-peer": 15, "remove-peer": 15},
                             "2": {"add-peer": 15, "remove-peer": 100000000}}}
            """;

    private static final String REPLICATION =
            """
            {"max-replicas": 3, "location-labels": "zone", "isolation-level": "",
             "strictly-match-label": "false", "enable-placement-rules": "true"}
            """;

    private static final String RULES =
            """
            [{"group_id": "pd", "group_index": 0, "group_override": false, "rules": [
               {"group_id": "pd", "id": "default", "role": "voter", "count": 3, "version": 7,
                "location_labels": ["zone"]},
               {"group_id": "pd", "id": "restore-t45", "role": "voter", "count": 1,
                "start_key": "74", "end_key": "75"}]},
             {"group_id": "tiflash", "group_index": 120, "rules": [
               {"group_id": "tiflash", "id": "table-45-r", "role": "learner", "count": 1}]},
             {"group_id": "tidb-operator", "group_index": 20, "rules": [
               {"group_id": "tidb-operator", "id": "a", "role": "voter", "count": 3}]},
             {"group_id": "TiDB_DDL_45", "group_override": true, "rules": [
               {"group_id": "TiDB_DDL_45", "id": "1", "role": "voter", "count": 5}]}]
            """;

    private static final String STORES =
            """
            {"stores": [
             {"store": {"id": 2, "address": "b:1", "state_name": "Offline",
                        "labels": [{"key": "zone", "value": "no"}, {"key": "disk", "value": "01"}]},
              "status": {"leader_weight": 1, "region_weight": 1}},
             {"store": {"id": 1, "address": "a:1", "state_name": "Up",
                        "labels": [{"key": "zone", "value": "z1"}]},
              "status": {"leader_weight": 1, "region_weight": 1}},
             {"store": {"id": 10, "address": "c:1", "state_name": "Up", "labels": [
                        {"key": "engine", "value": "tiflash"}, {"key": "zone", "value": "z1"}]},
              "status": {"leader_weight": 1, "region_weight": 1}}]}
            """;

    private static final String THREE_STEPS =
            """
            schedule: {leader-schedule-limit: 8}
            replication: {max-replicas: 5}
            stores: {1: {labels: {host: h1}}}
            """;

    private final PdServer pd = PdServer.abbreviated();

    @TempDir Path directory;

    @AfterEach
    void stop() {
        pd.close();
    }

    /** Serves a cluster whose settings never change. */
    static void serve(PdServer pd) {
        String temporary =
                "[{\"name\":\"schedule.max-snapshot-count\",\"value\":\"9\",\"expires_ms\":1}]";
        pd.on(GET + "members", 200, Bodies.members("pd1"))
                .on(GET + "config", 200, "{\"name\":\"pd1\",\"cluster-version\":\"8.5.0\"}")
                .on(GET + "config/schedule", 200, SCHEDULE)
                .on(GET + "config/replicate", 200, REPLICATION)
                .on(GET + "config/replication-mode", 200, "{}")
                .on(GET + "config/pd-server", 200, "{\"metric-storage\":\"http://u:secret@h\"}")
                .on(GET + "config/label-property", 200, "{}")
                .on(GET + "config/placement-rule", 200, RULES)
                .on(GET + "config/temporary", 200, temporary)
                .on(GET + "stores", 200, STORES)
                .on(
                        GET + "schedulers",
                        200,
                        "[\"evict-leader-scheduler\",\"balance-leader-scheduler\"]")
                .on(
                        GET + "scheduler-config/balance-leader-scheduler/list",
                        200,
                        "{\"ranges\":[],\"batch\":4}");
    }

    private String[] line(String command, byte[] content) throws IOException {
        serve(pd);
        Path file = Files.write(directory.resolve("f"), content);
        return ("-u " + pd.url() + " config " + command + " " + file).split(" ");
    }

    private Cli run(String command, String content) throws IOException {
        return Cli.run(line(command, content.getBytes(UTF_8)));
    }

    private Cli export(String format) {
        serve(pd);
        return Cli.run("-u", pd.url(), "config", "export", "-o", format);
    }

    private List<String> writes() {
        return pd.requests().stream().filter(request -> !request.startsWith("GET ")).toList();
    }

    private static List<String> names(Cli cli, String field) {
        return Trees.list(Json.parse(cli.out()), field).stream()
                .map(change -> Trees.text(change, "name"))
                .toList();
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/settings-errors.csv",
            delimiter = '|',
            useHeadersInDisplayName = true,
            quoteCharacter = '`')
    void reportsAMistakeWithItsLineAndChangesNothing(String file, int exit, String error)
            throws IOException {
        Cli cli = run("apply", file.translateEscapes());

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(error), cli.err());
        assertEquals(List.of(), writes());
    }

    @ParameterizedTest
    @CsvSource({"1, 40", "500000, 8"})
    void refusesAliasesThatExpandPastTheHeap(int length, int levels) throws IOException {
        StringBuilder file = new StringBuilder("a0: &a0 " + "x".repeat(length) + "\n");
        for (int level = 1; level <= levels; level++) {
            String items = ("*a" + (level - 1) + ", ").repeat(10);
            file.append("a%d: &a%d [%s]\n".formatted(level, level, items));
        }
        file.append("schedule: {schedulers: *a" + levels + "}\n");
        reportsAMistakeWithItsLineAndChangesNothing(file.toString(), 2, "more than 16 MiB");
    }

    @Test
    void refusesATagThatEachValueWouldRepeat() throws IOException {
        String values = "\n---\nb: [" + "!e!a 1,".repeat(70_000) + "]";
        String file = "%TAG !e! tag:" + "x".repeat(500_000) + values;
        reportsAMistakeWithItsLineAndChangesNothing(file, 2, "%TAG directive is too long");
    }

    @Test
    void exportHasNoStateSecretsOrRulesOfOtherPrograms() {
        Cli cli = export("raw");

        assertEquals(0, cli.exit(), cli.err());
        for (String text :
                List.of(
                        "tiflash",
                        "tidb-operator",
                        "TiDB_",
                        "restore-t",
                        "secret",
                        "evict-leader",
                        "100000000")) {
            assertFalse(cli.out().contains(text), text + " in " + cli.out());
        }
        assertTrue(cli.out().contains("max-snapshot-count: 64"), cli.out());
        assertTrue(cli.out().contains("max-merge-region-keys: 0"), cli.out());
        assertTrue(cli.out().indexOf("\"2\":") < cli.out().indexOf("\"10\":"), cli.out());
        assertTrue(cli.err().contains("max-snapshot-count is temporarily 9"), cli.err());
        assertTrue(cli.err().contains("evict-leader-scheduler"), cli.err());
    }

    @Test
    void theOperatorsGroupInAnOlderExportIsIgnored() throws IOException {
        Cli cli = run("diff", "rule-groups:\n- group_id: tidb-operator\n");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.err().contains("tidb-operator is ignored"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"diff -o raw", "diff -o json", "apply --dry-run"})
    void aPasswordOfTheClusterOrTheFileIsNotShown(String command) throws IOException {
        Cli cli = run(command, "pd-server: {metric-storage: 'http://u:secret2@other'}\n");
        assertTrue(cli.out().contains("http://***@other"), cli.out() + cli.err());
        assertFalse((cli.out() + cli.err()).contains("secret"), cli.out() + cli.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "count: 5 | count 3 -> 5",
                "index: 1 | index (none) -> 1",
                "isolation_level: zone | isolation_level (none) -> zone",
                "count: 3, location_labels: [] | location_labels [\"zone\"] -> (none)"
            })
    void addingAFieldToTheDefaultRuleChangesOnlyThatField(String field, String change)
            throws IOException {
        Cli cli =
                run(
                        "diff",
                        "rule-groups: [{group_id: pd, rules: [{id: default, role: voter, "
                                + field
                                + "}]}]");
        assertTrue(
                cli.out().contains("change rule pd/default: " + change + "\n"),
                cli.out() + cli.err());
    }

    @Test
    void exportRefusesWhileTheLeaderHasNotStartedItsSchedulers() {
        pd.on(GET + "schedulers", 200, "[]");

        Cli cli = export("raw");

        assertEquals(7, cli.exit(), cli.err());
        assertEquals("", cli.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raw", "json", "jsonl", "yaml"})
    void anExportMatchesHoweverItIsSaved(String format) throws IOException {
        String text = export(format).out();
        String windows = "\uFEFF" + text.replace("\n", "\r\n");
        String tabs = format.equals("json") ? text.replace("  ", "\t") : "---\n" + text + "...\n";
        String pasted = "```yaml\n" + text.replace(' ', '\u00A0') + "```\n";

        for (byte[] saved :
                List.of(
                        windows.getBytes(UTF_8),
                        windows.getBytes(UTF_16LE),
                        tabs.getBytes(UTF_8),
                        pasted.getBytes(UTF_8))) {
            Cli file = Cli.run(line("diff", saved));
            assertEquals(0, file.exit(), file.out() + file.err());
            String[] piped = {"-u", pd.url(), "config", "apply", "-", "--prune"};
            Cli input = Cli.run(Map.of(), new ByteArrayInputStream(saved), piped);
            assertEquals("Nothing to change.\n", input.out(), input.err());
        }
        assertEquals(List.of(), writes());
    }

    @Test
    void otherSpellingsOfAValueMatch() throws IOException {
        Cli cli =
                run(
                        "diff",
                        """
                        schedule:
                          max-store-down-time: 0.5h
                          enable-witness: "False"
                          halt-scheduling: off
                          low-space-ratio: 8e-1
                          leader-schedule-limit: "4.0"
                          max-merge-region-size: 1 GiB
                          max-merge-region-keys: 10_240_000
                        replication.location-labels: zone
                        rule-groups:
                        - group_id: pd
                          rules: [{ID: default, role: voter, count: "3", location_labels: [zone]}]
                        stores:
                          1: &limits {add-peer-limit: 15.0, remove-peer-limit: 15}
                          b:1: {<<: *limits, labels: {Zone: no, disk: 01, rack: ""}}
                        """);

        assertEquals(0, cli.exit(), cli.out() + cli.err());
        assertTrue(cli.err().contains("store 2 is Offline"), cli.err());
    }

    @Test
    void onlyACompleteFileDiffersByWhatItLacksAndOnlyPruneDeletes() throws IOException {
        String file =
                "schedulers: {}\nstores: {2: {labels: {zone: no}}, 10: {labels: {zone: z1}}}\n";
        String complete = file + "complete: true\n";
        List<String> lacking = List.of("store 2 label disk", "scheduler balance-leader-scheduler");

        assertEquals(0, run("diff", file).exit());
        assertEquals(2, run("apply --prune", file).exit());
        Cli diff = run("diff -o json", complete);
        assertEquals(9, diff.exit(), diff.err());
        assertEquals(lacking, names(diff, "not_in_file"));
        assertEquals(lacking, names(run("apply -o json", complete), "not_in_file"));
        assertEquals(
                List.of(lacking.get(1), lacking.get(0)),
                names(run("apply --prune --dry-run -o json", complete), "not_applied"));
        assertEquals(List.of(), writes());
    }

    @Test
    void labelsOutliveTheSettingsThatUseThemAndRulesPrecedeFewerReplicas() throws IOException {
        String file =
                """
                schedulers: {label-scheduler: true, balance-leader-scheduler: false}
                replication: {max-replicas: 1, location-labels: [az]}
                rule-groups:
                - group_id: pd
                  group_index: 1
                  rules:
                  - {id: two, role: voter, count: 2, label_constraints: [{key: az, op: exists}]}
                stores: {1: {labels: {zone: "", az: a}}}
                schedule: {halt-scheduling: true}
                """;
        for (String path :
                List.of(
                        "config/schedule",
                        "store/1/label",
                        "config/placement-rule?partial=true",
                        "config/replicate",
                        "schedulers")) {
            pd.on(POST + path, 200, "");
        }
        pd.on("DELETE /pd/api/v1/schedulers/balance-leader-scheduler", 200, "");

        Cli cli = run("apply", file);

        assertEquals(
                """
                POST config/schedule {'halt-scheduling':'true'}
                DELETE schedulers/balance-leader-scheduler
                POST store/1/label {'az':'a'}
                POST config/placement-rule?partial=true [{'group_id':'pd','group_index':1,\
                'group_override':false,'rules':[\
                {'group_id':'pd','id':'default','role':'voter','count':3,\
                'location_labels':['zone']},\
                {'group_id':'pd','id':'restore-t45','role':'voter','count':1,\
                'start_key':'74','end_key':'75'},\
                {'group_id':'pd','id':'two','role':'voter','count':2,\
                'label_constraints':[{'key':'az','op':'exists'}]}]}]
                POST config/replicate {'location-labels':'az','max-replicas':1}
                POST store/1/label {'zone':''}
                POST schedulers {'name':'label-scheduler'}\
                """,
                String.join("\n", writes()).replace("/pd/api/v1/", "").replace('"', '\''));
        // This server accepts every request and stores nothing.
        assertEquals(9, cli.exit(), cli.err());
        assertTrue(cli.err().contains("the cluster still differs"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 500, -1})
    void aFailureMidwaySaysWhatWasApplied(int status) throws IOException {
        pd.on(POST + "config/schedule", 200, "").on(POST + "store/1/label", status, "\"no\"");

        Cli cli = run("apply -o json", THREE_STEPS);

        List<String> rest = List.of("store 1 label host", "replication.max-replicas");
        int uncertain = status < 0 ? 1 : 0;
        assertEquals(9, cli.exit(), cli.err());
        assertEquals(List.of("schedule.leader-schedule-limit"), names(cli, "applied"));
        assertEquals(rest.subList(0, uncertain), names(cli, "uncertain"));
        assertEquals(rest.subList(uncertain, 2), names(cli, "not_applied"));
    }

    @Test
    void aRejectedFirstRequestKeepsItsExitCode() throws IOException {
        pd.on(POST + "config/schedule", 403, "\"needs the role operator\"");

        assertEquals(8, run("apply", THREE_STEPS).exit());
        assertEquals(1, writes().size());
    }

    @Test
    void asksOnATerminalAndRefusesIfTheClusterChangedMeanwhile() throws IOException {
        pd.on(GET + "config/schedule", 200, SCHEDULE)
                .on(GET + "config/schedule", 200, SCHEDULE.replace("limit\": 4", "limit\": 5"));
        String[] line = line("apply", THREE_STEPS.getBytes(UTF_8));

        Cli raced = Cli.atTerminal("apply\n", line);
        Cli declined = Cli.atTerminal("y\n", line);

        assertEquals(7, raced.exit(), raced.err());
        assertTrue(raced.err().contains("the cluster changed while"), raced.err());
        assertEquals(7, declined.exit(), declined.err());
        assertTrue(declined.err().contains("max-replicas: 3 -> 5"), declined.err());
        assertTrue(declined.err().contains("Type apply to continue"), declined.err());
        assertEquals(List.of(), writes());

        pd.on(POST + "config/schedule", 500, "\"sent\"");
        assertTrue(Cli.atTerminal("apply\n", line).err().contains("sent"));
    }
}
