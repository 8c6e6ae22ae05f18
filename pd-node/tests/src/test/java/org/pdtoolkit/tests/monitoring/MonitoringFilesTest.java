package org.pdtoolkit.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.monitoring.MonitoringFiles.FOLDER;
import static org.pdtoolkit.tests.monitoring.MonitoringFiles.promtool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tools.certs.CertsCommand;

/** Checks the scrape example, the alert rules and the dashboard with promtool. */
class MonitoringFilesTest {
    @TempDir Path directory;

    @Test
    void theScrapeExampleLoadsWithTheFilesOfPdNodeCerts() throws Exception {
        for (String name : List.of("prometheus.yml", "alerts.yml")) {
            Files.copy(FOLDER.resolve(name), directory.resolve(name));
        }
        String[] args = {"init", directory.resolve("tls").toString(), "--client", "prometheus"};
        assertEquals(0, CertsCommand.run(args, System.out, System.err));
        String output =
                promtool(
                        "check",
                        "config",
                        "--lint-fatal",
                        directory.resolve("prometheus.yml").toString());
        assertTrue(output.contains(MonitoringFiles.alerts().size() + " rules found"), output);
    }

    @Test
    void everyAlertFiresInItsUnitTest() throws Exception {
        Path tests = FOLDER.resolve("alerts-test.yml");
        for (JsonNode alert : MonitoringFiles.alerts()) {
            assertTrue(
                    Files.readString(tests).contains("alertname=" + alert.get("alert")),
                    alert.toString());
        }
        assertTrue(promtool("test", "rules", tests.toString()).contains("SUCCESS"));
    }

    @Test
    void everyAlertNamesAGuideOrACommandThatExists() throws Exception {
        Pattern step = Pattern.compile("([a-z-]+\\.md)|(pdctl|pd-node) ([a-z]+)");
        for (JsonNode alert : MonitoringFiles.alerts()) {
            List<MatchResult> steps =
                    step.matcher(alert.at("/annotations/next_step").asText()).results().toList();
            assertTrue(!steps.isEmpty(), alert.toString());
            for (MatchResult one : steps) {
                String page =
                        one.group(1) != null
                                ? "../docs/guides/" + one.group(1)
                                : "../../man/"
                                        + one.group(2)
                                        + "-"
                                        + one.group(3)
                                        + (one.group(2).equals("pdctl") ? ".1" : ".8");
                assertTrue(Files.exists(Path.of(page)), alert.get("alert") + " needs " + page);
            }
        }
    }

    @Test
    void theDashboardsQueriesAreValid() throws Exception {
        List<Map<String, String>> rules =
                MonitoringFiles.dashboardQueries().stream()
                        .map(query -> Map.of("record", "panel", "expr", query))
                        .toList();
        Path file = directory.resolve("rules.yml");
        new ObjectMapper()
                .writeValue(
                        file.toFile(),
                        Map.of("groups", List.of(Map.of("name", "all", "rules", rules))));
        String output = promtool("check", "rules", "--lint=none", file.toString());
        assertTrue(rules.size() > 1 && output.contains(rules.size() + " rules found"), output);
    }
}
