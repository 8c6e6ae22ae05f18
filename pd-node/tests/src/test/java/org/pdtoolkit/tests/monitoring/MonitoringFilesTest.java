package org.pdtoolkit.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.monitoring.MonitoringFiles.FOLDER;
import static org.pdtoolkit.tests.monitoring.MonitoringFiles.promtool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tools.certs.CertsCommand;

/** Checks the scrape example, the alert rules and the dashboard with promtool. */
@Tag("long")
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

    /**
     * Repeats the unit tests with the series of three more clusters, which must alert separately.
     */
    @Test
    void everyAlertFiresOncePerClusterAlsoUnderTidbOperator() throws Exception {
        YAMLMapper yaml = new YAMLMapper();
        JsonNode suite = yaml.readTree(FOLDER.resolve("alerts-test.yml").toFile());
        List<String> clusters =
                List.of(
                        "job=\"pd\",cluster=\"other\"",
                        "job=\"prod-main-pd\",cluster=\"main\"",
                        "job=\"my-tests-main-pd\",cluster=\"main\"");
        String original = "job=\"pd\",cluster=\"main\"";
        for (JsonNode test : suite.get("tests")) {
            ArrayNode inputs = (ArrayNode) test.get("input_series");
            if (!inputs.at("/0/series").asText().contains(original)) {
                continue;
            }
            for (JsonNode input : inputs.deepCopy()) {
                for (String cluster : clusters) {
                    String series = input.get("series").asText().replace(original, cluster);
                    inputs.add(input.<ObjectNode>deepCopy().put("series", series));
                }
            }
            // The expected labels and annotations name one cluster. The counts below cover all.
            ((ObjectNode) test).remove("alert_rule_test");
            for (JsonNode sample : test.findParents("value")) {
                int perCluster = sample.get("value").asInt();
                ((ObjectNode) sample).put("value", perCluster * (1 + clusters.size()));
            }
        }
        Files.copy(FOLDER.resolve("alerts.yml"), directory.resolve("alerts.yml"));
        Path file = directory.resolve("alerts-test.yml");
        yaml.writeValue(file.toFile(), suite);
        assertTrue(promtool("test", "rules", file.toString()).contains("SUCCESS"));
    }

    @Test
    void theDashboardOffersTheJobsOfTheAlertsAndShowsOneCluster() throws Exception {
        Pattern selector = Pattern.compile("\\{([^}]*)}");
        JsonNode dashboard = new ObjectMapper().readTree(FOLDER.resolve("dashboard.json").toFile());
        String alert = MonitoringFiles.alerts().get(0).get("expr").asText();
        String jobs = selector.matcher(alert).results().findFirst().orElseThrow().group();

        assertEquals(
                List.of(
                        "prometheus",
                        "label_values(up" + jobs + ", job)",
                        "label_values(up{job=\"$job\"}, cluster)"),
                dashboard.get("templating").findValuesAsText("query"));
        for (String query : dashboard.findValuesAsText("expr")) {
            List<MatchResult> selectors = selector.matcher(query).results().toList();
            assertTrue(!selectors.isEmpty(), query);
            for (MatchResult labels : selectors) {
                assertTrue(labels.group(1).startsWith("job=\"$job\", cluster=\"$cluster\""), query);
            }
        }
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
