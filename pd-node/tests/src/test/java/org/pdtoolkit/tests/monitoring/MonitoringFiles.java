package org.pdtoolkit.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the shipped alert rules and dashboard, and runs promtool. */
final class MonitoringFiles {
    static final Path FOLDER = Path.of("../dist/monitoring");

    private MonitoringFiles() {}

    static List<JsonNode> alerts() throws IOException {
        return new YAMLMapper()
                .readTree(FOLDER.resolve("alerts.yml").toFile())
                .findParents("alert");
    }

    /** Returns the dashboard's queries, with its variables replaced as Grafana would. */
    static List<String> dashboardQueries() throws IOException {
        return new ObjectMapper()
                        .readTree(FOLDER.resolve("dashboard.json").toFile())
                        .findValuesAsText("expr")
                        .stream()
                        .map(query ->
                                query.replace("$__rate_interval", "1m")
                                        .replace("$job", "pd")
                                        .replace("$cluster", "main"))
                        .toList();
    }

    /** Runs promtool, which must succeed, and returns its output. */
    static String promtool(String... arguments) throws Exception {
        return promtool(0, "", arguments);
    }

    /** Runs promtool on an input, checks its exit code and returns its output. */
    static String promtool(int exit, String input, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            return abort("promtool is not installed");
        }
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exit, process.waitFor(), output);
        return output;
    }
}
