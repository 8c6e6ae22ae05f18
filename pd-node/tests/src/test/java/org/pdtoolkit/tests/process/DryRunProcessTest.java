package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;

/**
 * Runs each command with {@code --dry-run} and then for real. The dry run must change nothing, show
 * the effect, and end with the exit code and the error of the real command.
 */
@Tag("slow")
class DryRunProcessTest {

    /** Commands that print everything that the commands under test could change. */
    private static final List<String> STATE =
            List.of(
                    "config show all -o jsonl",
                    "config placement-rules rule-bundle load --out= -o jsonl",
                    "store --jq '[.stores[] | [.store.state_name, .store.labels,"
                            + " .status.leader_weight]]'",
                    "scheduler show --status paused",
                    "operator show admin");

    @TempDir Path directory;
    @AutoClose private ProcessCluster cluster;
    private NodeProcess stores;

    @BeforeEach
    void start() {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).hosted().flags(Elections.SLOW));
        cluster.start();
        cluster.awaitLeader();
        stores =
                cluster.addStores(
                        "--stores=3",
                        "--zones=3",
                        "--regions=4",
                        "--region-mib=1",
                        "--write-mib=0",
                        "--heartbeat=1",
                        "--region-heartbeat=1");
        stores.start();
        Await.until("the stores", () -> stores.output().contains("have joined"));
    }

    private static List<String> table() throws IOException {
        try (InputStream in = DryRunProcessTest.class.getResourceAsStream("dry-runs.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    /** Checks a row against the state, the dry run, the state again, and the real command. */
    private static void verify(String[] row, List<String> outputs) {
        String dry = outputs.get(1);
        String real = outputs.get(3);
        assertEquals(outputs.get(0), outputs.get(2), row[0] + " changed the cluster");
        boolean succeeds = row[1].equals("ok");
        assertEquals(succeeds, dry.lines().anyMatch(line -> line.startsWith("would ")), dry);
        assertEquals(!succeeds, real.contains("{\"error\":"), real);
        assertTrue(succeeds || real.contains("\"code\":\"" + row[1] + "\""), real);
        for (int column = 2; column < row.length; column++) {
            assertTrue(dry.contains(row[column]), row[column] + " is missing from " + dry);
            assertTrue(succeeds || real.contains(row[column]), real);
        }
    }

    @Test
    void aDryRunPredictsTheRealCommandAndChangesNothing() throws IOException {
        String region = Pdctl.run(cluster, "region", "key", "00", "--jq", ".id").substring(2);
        String store = Pdctl.run(cluster, "store", "--jq", ".stores[0].store.id").substring(2);
        Path rule =
                Files.writeString(
                        directory.resolve("rule.json"),
                        """
                        {"group_id": "g", "id": "copy", "role": "learner", "count": 1}
                        """);
        List<String> script = new ArrayList<>();
        List<String[]> rows = new ArrayList<>();
        for (String line : table()) {
            String[] row =
                    line.replace("REGION", region)
                            .replace("STORE", store)
                            .replace("RULE", rule.toString())
                            .split(" *\\| *");
            rows.add(row);
            for (List<String> part :
                    List.of(
                            STATE,
                            List.of(row[0] + " --dry-run"),
                            STATE,
                            List.of(row[0] + " -o json"))) {
                script.addAll(part);
                script.add("key 00");
            }
        }
        Path file = Files.write(directory.resolve("script"), script);

        String[] parts =
                Pdctl.run(cluster, "-f", file.toString(), "--continue-on-error")
                        .substring(2)
                        .split("hex: +00\n.*\n.*\n?", -1);

        assertAll(
                IntStream.range(0, rows.size())
                        .mapToObj(i ->
                                () ->
                                        verify(
                                                rows.get(i),
                                                List.of(parts).subList(4 * i, 4 * i + 4))));
        assertTrue(Pdctl.run(cluster, "--dry-run", "store", "delete", "999999").startsWith("3 "));

        // Each line is validated as if the earlier ones had been applied.
        Files.write(
                file,
                List.of(
                        "config set max-replicas 3",
                        "config set max-replicas 1",
                        "store delete " + store));
        String together = Pdctl.run(cluster, "--dry-run", "-f", file.toString());
        assertTrue(together.startsWith("0 "), together);
        assertTrue(together.contains("max-replicas: 3 -> 1"), together);
        assertTrue(together.contains("together with the script's 2 earlier changes"), together);
    }
}
