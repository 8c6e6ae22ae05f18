package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * A real Prometheus with the shipped alert rules. Only their durations are shortened, so that an
 * alert fires within seconds; the expressions and thresholds are unchanged.
 */
final class Prometheus implements AutoCloseable {
    private static final Path RULES = Path.of("../dist/monitoring/alerts.yml");
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final String url = "http://127.0.0.1:" + Ports.free(1);
    private final TestHttp http = TestHttp.plain();
    private final NodeProcess process;
    private final Set<String> neverFired = new TreeSet<>();

    /**
     * Starts Prometheus.
     *
     * @param targets the client URLs of each cluster, by its name
     */
    Prometheus(Path directory, TlsFiles tls, Map<String, List<String>> targets) throws IOException {
        String rules = Files.readString(RULES);
        neverFired.addAll(new YAMLMapper().readTree(rules).findValuesAsText("alert"));
        Files.createDirectories(directory);
        // The look-back must still outlast the 20 s in which a new leader waits for the stores.
        Files.writeString(
                directory.resolve("alerts.yml"),
                rules.replaceAll("for: \\d+m", "for: 2s")
                        .replaceAll("\\[(3|30)m]", "[60s]")
                        .replaceAll("(leader_changes.*)\\[15m]", "$1[900s]")
                        .replaceAll("(\\[|offset )\\d+m", "$115s"));
        StringBuilder config =
                new StringBuilder(
                        """
                        global: {scrape_interval: 2s, evaluation_interval: 1s}
                        rule_files: [alerts.yml]
                        scrape_configs:
                          - job_name: pd
                            scheme: https
                            tls_config: {ca_file: '%s', cert_file: '%s', key_file: '%s'}
                            static_configs:
                        """
                                .formatted(
                                        tls.authority().orElseThrow(),
                                        tls.certificate(),
                                        tls.key()));
        targets.forEach((cluster, urls) ->
                config.append(
                        "      - {targets: %s, labels: {cluster: %s}}\n"
                                .formatted(
                                        urls.stream()
                                                .map(one -> URI.create(one).getAuthority())
                                                .toList(),
                                        cluster)));
        process =
                new NodeProcess(
                        "prometheus",
                        directory.resolve("log"),
                        List.of(
                                "prometheus",
                                "--config.file="
                                        + Files.writeString(
                                                directory.resolve("prometheus.yml"), config),
                                "--storage.tsdb.path=" + directory.resolve("data"),
                                "--web.listen-address=" + URI.create(url).getAuthority()));
        process.start();
        Await.until(
                "Prometheus",
                () -> {
                    assertTrue(process.isAlive(), process::output);
                    return process.output().contains("Server is ready");
                });
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "prometheus")));
    }

    /** Returns the labels and the start of each firing alert with one of these names. */
    Set<String> firing(List<String> names) throws IOException {
        Set<String> firing = new TreeSet<>();
        for (JsonNode alert :
                FaultyHost.JSON
                        .readTree(http.get(url + "/api/v1/alerts").body())
                        .at("/data/alerts")) {
            if (alert.get("state").asText().equals("firing")
                    && names.contains(alert.at("/labels/alertname").asText())) {
                firing.add(alert.get("labels") + " since " + alert.get("activeAt").asText());
            }
        }
        return firing;
    }

    /** Waits until each of these alerts fires. */
    void await(String... names) {
        for (String name : names) {
            Await.value(
                    "the alert " + name,
                    PAUSE,
                    () -> firing(List.of(name)),
                    alerts -> !alerts.isEmpty());
            neverFired.remove(name);
        }
    }

    /** Returns the alerts that no call of {@link #await} has seen. */
    Set<String> neverFired() {
        return neverFired;
    }

    @Override
    public void close() {
        process.close();
    }
}
