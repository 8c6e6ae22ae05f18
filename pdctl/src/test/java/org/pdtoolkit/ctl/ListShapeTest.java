package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.Completion;
import org.pdtoolkit.ctl.command.ListColumns;
import org.pdtoolkit.ctl.render.Columns;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.Output;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * Tests that {@code --columns} gives each list of the command model one shape. {@code
 * PdctlManualTest} compares the declared columns with the results of a real cluster.
 */
class ListShapeTest {
    /** The commands that run on a bundle, and so only read, but print no list. */
    private static final String NO_LISTS =
            "__members|__names|audit verify|cluster( status)?|completion|config export"
                    + "|config placement-rules( rule-bundle)? load"
                    + "|config show( all| schedule| replication"
                    + "| cluster-version| replication-mode| server| service-middleware)?|exit"
                    + "|explain leader|help|label isolation|min-resolved-ts|output|schema|source"
                    + "|resource-manager config controller show|scheduler (config|describe)"
                    + "|timing";

    static Stream<String> lists() {
        return CommandTree.byPath().keySet().stream()
                .filter(path -> ListColumns.of(path).isPresent());
    }

    @Test
    void everyCommandThatReadsIsAListOrKnownNotToBe() {
        Set<String> undecided = new TreeSet<>();
        CommandTree.byPath()
                .forEach((path, command) -> {
                    if (command.runsOnBundle()
                            && ListColumns.of(path).isPresent() == path.matches(NO_LISTS)) {
                        undecided.add(path);
                    }
                });

        assertEquals(Set.of(), undecided, "declare a list in columns.txt");
    }

    @ParameterizedTest
    @MethodSource("lists")
    void theShapeFollowsFromTheCommand(String path) {
        Columns list = ListColumns.of(path).orElseThrow();
        List<String> names =
                list.all().stream()
                        .filter(name -> !list.all().contains(name + ".*"))
                        .map(name -> name.replace(".*", ".x"))
                        .toList();
        List<String> selected = new ArrayList<>(names);
        Collections.reverse(selected);
        Columns columns = list.select(selected);
        for (int count : new int[] {0, 1, 3}) {
            // A row has all of its fields, or only those that identify it and make it a row.
            for (int known : new int[] {names.size(), 2}) {
                List<String> present = names.subList(0, known);
                View view = result(list.source(), present, count);
                List<List<String>> lines = new ArrayList<>(List.of(selected));
                for (int row = 0; row < count; row++) {
                    int number = row;
                    lines.add(
                            selected.stream()
                                    .map(name -> present.contains(name) ? name + number : "")
                                    .toList());
                }
                assertEquals(joined(lines, ","), shown(view, Format.CSV, columns));
                assertEquals(joined(lines, "\t"), shown(view, Format.TSV, columns));
                assertEquals(
                        joined(lines, " ")
                                .replaceAll(" +", " ")
                                .lines()
                                .map(String::strip)
                                .toList(),
                        shown(view, Format.TABLE, columns)
                                .toLowerCase(Locale.ROOT)
                                .replaceAll(" +", " ")
                                .lines()
                                .map(String::strip)
                                .toList());
            }
        }
    }

    private static String joined(List<List<String>> lines, String separator) {
        return String.join(
                "", lines.stream().map(line -> String.join(separator, line) + "\n").toList());
    }

    /** Builds a result in the layout of a list. Each value is its column's name and row number. */
    private static View result(String source, List<String> names, int count) {
        List<Object> items = new ArrayList<>();
        Map<String, Object> byKey = new LinkedHashMap<>();
        for (int row = 0; row < count; row++) {
            Map<String, Object> item = new LinkedHashMap<>();
            String key = names.get(0) + row;
            for (String name : names.subList(source.endsWith("{}") ? 1 : 0, names.size())) {
                List<String> steps = new ArrayList<>(List.of(name.split("\\.", -1)));
                put(item, steps, name + row);
                if (source.endsWith("{}")) {
                    steps.add(source.equals("{}") ? 0 : 1, key);
                    put(byKey, steps, name + row);
                }
            }
            items.add(item);
        }
        Object tree =
                switch (source) {
                    case "[]", "table" -> items;
                    case "{}", "*{}" -> byKey;
                    // PD omits an empty list, or sends null.
                    default ->
                            count == 0
                                    ? Map.of("count", 0)
                                    : Map.of(source.replace("[]", ""), items, "other", List.of());
                };
        List<List<String>> rows =
                IntStream.range(0, count)
                        .mapToObj(row -> names.stream().map(name -> name + row).toList())
                        .toList();
        return new TabularResponse(Json.compact(tree), parsed -> new Table(names, rows));
    }

    private static void put(Map<String, Object> object, List<String> steps, String value) {
        if (steps.size() == 1) {
            object.put(steps.get(0), value);
            return;
        }
        Map<String, Object> inner = new LinkedHashMap<>();
        if (object.get(steps.get(0)) instanceof Map<?, ?> known) {
            known.forEach((name, field) -> inner.put(name.toString(), field));
        }
        put(inner, steps.subList(1, steps.size()), value);
        object.put(steps.get(0), inner);
    }

    private static String shown(View view, Format format, Columns columns) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console =
                new Console(InputStream.nullInputStream(), out, out, Map.of(), Console.Tty.NONE);
        Output output = new Output(console, format, null, true, columns);
        output.show(view);
        output.finish();
        return out.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store | stores | {"stores":[{"store":{"id":1}}],"refused_stores":[]} | 1,
                    store 1     | store/1      | {"store":{"id":1,"address":"a"}}     | 1,a
                    store       | stores       | {"count":0,"stores":null}            |
                    store limit | stores/limit | {"4":{"add-peer":15}}                | 4,15
                    hot store   | hotspot/stores | {"bytes-write-rate":{"4":7}}       | 4,7
                    hot write | hotspot/regions/write | {"as_peer":{"4":{}},"as_leader":null} | 4,
                    region 7    | region/id/7  | {"id":7,"start_key":"AA"}            | 7,AA
                    scheduler show --status PAUSED | schedulers?* | ["a"]             | a,
                    """)
    void aCommandPrintsItsColumns(String line, String page, String body, String row) {
        String path = line.replaceAll(" (\\d|--.*)", "");
        String header = String.join(",", ListColumns.of(path).orElseThrow().all().subList(0, 2));
        try (PdServer pd = PdServer.abbreviated().on("GET /pd/api/v1/" + page, 200, body)) {
            Cli cli =
                    Cli.run((line + " -u " + pd.url() + " -o csv --columns " + header).split(" "));

            assertEquals(header + "\n" + (row == null ? "" : row + "\n"), cli.out(), cli.err());
            List<String> lines =
                    Cli.run((line + " -u " + pd.url() + " -o csv").split(" "))
                            .out()
                            .lines()
                            .toList();
            assertEquals(
                    String.join(",", ListColumns.of(path).orElseThrow().selected()),
                    lines.getFirst());
            assertEquals(row == null ? 1 : 2, lines.size());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store --columns version            | expected store.id, store.address,
                    hot read --columns region,store_id | their columns do not mix
                    kv get a --count-only --columns key | needs a list
                    store --columns store.id,          | has no column ''
                    store --columns store.id -o json   | does not apply to the format json
                    store --columns store.id --jq .    | cannot be combined with --jq
                    store delete 1 --columns store.id  | needs a list
                    --columns store.id                 | needs a command
                    """)
    void aMistakeIsFoundBeforeAnyRequest(String line, String message) {
        Cli cli = Cli.run(("-u " + PdServer.unusedUrl() + " " + line).split(" "));

        assertEquals(2, cli.exit(), cli.err());
        assertTrue(cli.err().contains(message), cli.err());
    }

    private static String run(PdServer pd, String line) {
        Cli cli = Cli.run((line + " -u " + pd.url()).split(" "));
        assertEquals(0, cli.exit(), cli.err());
        assertFalse(cli.err().contains("--columns"), cli.err());
        return cli.out();
    }

    @Test
    void aLabelMovesNoColumnAndCanBeSelected() {
        String columns = " --columns id,state,store.labels.zone,labels";
        String stores =
                """
                {"stores":[{"store":{"id":2,"version":"8.5.0","state_name":"Up"},STATUS},
                {"store":{"id":1,"labels":[{"key":"host","value":"h"},
                    {"key":"zone","value":"z1"}],
                "version":"8.5.0","state_name":"Down"},STATUS}]}
                """
                        .replace("STATUS", "\"status\":{\"leader_count\":0,\"region_count\":0}");
        try (PdServer pd = PdServer.abbreviated().on("GET /pd/api/v1/stores", 200, stores)) {
            assertEquals(
                    List.of("8.5.0", "8.5.0"),
                    run(pd, "store -o tsv --no-headers")
                            .lines()
                            .map(line -> line.split("\t", -1)[4])
                            .toList());
            assertEquals(
                    "2\tUp\t\t\n1\tDown\tz1\thost=h,zone=z1\n",
                    run(pd, "store -o tsv --no-headers" + columns));
        }
    }

    @Test
    void aMemberGetsItsOwnRowOfTheSortedTable() {
        String members =
                """
                {"members":[{"name":"b","member_id":11},{"member_id":12},
                {"name":"a","member_id":10}],
                "leader":{"name":"a"},"etcd_leader":{"name":"a"}}
                """;
        try (PdServer pd = PdServer.abbreviated().on("GET /pd/api/v1/members", 200, members)) {
            assertEquals(
                    "member_id,role,id_hex\n11,follower,b\n12,follower,c\n10,leader,a\n",
                    run(pd, "member -o csv --columns member_id,role,id_hex"));
        }
    }

    @Test
    void aTableWithOtherRowsCanBeSelectedFrom() {
        String hot =
                """
                {"as_peer":{"1":{"statistics":[{"region_id":7,"flow_bytes":1},
                {"region_id":8,"flow_bytes":2}]}}}
                """;
        try (PdServer pd =
                PdServer.abbreviated().on("GET /pd/api/v1/hotspot/regions/write", 200, hot)) {
            assertEquals(
                    "region,bytes_s\n8,2\n7,1\n",
                    run(pd, "hot write -o csv --columns region,bytes_s"));
        }
    }

    @Test
    void aResultThatIsNoListHasARowForEachField() {
        try (PdServer pd =
                PdServer.start()
                        .on(
                                "GET /pd/api/v1/config/schedule",
                                200,
                                "{\"a\":1,\"b\":{\"c\":null}}")) {
            assertEquals("name,value\na,1\nb.c,\n", run(pd, "config show schedule -o csv"));
        }
    }

    @Test
    void helpHasNoHeaderLine() {
        assertEquals(Cli.run("store", "--help"), Cli.run("store", "--help", "-o", "csv"));
    }

    @Test
    void completionContinuesAfterAComma() {
        assertEquals(
                List.of("key,key", "key,value"),
                Completion.of(List.of("label", "--columns"), "key,v", source -> List.of()).stream()
                        .map(Completion.Suggestion::text)
                        .toList());
    }
}
