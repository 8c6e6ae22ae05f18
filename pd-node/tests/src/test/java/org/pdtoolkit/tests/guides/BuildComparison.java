package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.JsonTree;

/**
 * Checks that this build keeps what scripts and dashboards get from the previous release: exit
 * codes, piped output, routes, JSON fields and metric series.
 *
 * <p>A probe is a pdctl command or a GET request, and yields {@link OutputFeatures}. Some features
 * come and go by themselves. A feature therefore counts as lost only if the release has it before
 * the upgrade and after going back, and this build lacks it in several attempts.
 */
final class BuildComparison {
    private static final Path RESOURCES = Path.of("src/test/resources/upgrade");
    private static final String GET = "GET ";
    private static final String OPENAPI = "/pd/api/v1/openapi.json";
    private static final String SWAGGER = "/swagger/doc.json";
    private static final String METRICS = "/metrics";
    private static final int ATTEMPTS = 10;

    /** Routes that call other programs, or are expensive. */
    private static final Pattern NOT_CALLED = Pattern.compile("\\{|/metric/|/debug/");

    /** Probes that list recent activity. The items of their lists differ from run to run. */
    private static final Pattern ACTIVITY =
            Pattern.compile("audit|events|history|hot|operator|trend|failures|progress|doctor");

    private static final Pattern EVENT_METRIC =
            Pattern.compile("(\\w+) is a (counter|histogram|summary|untyped)");

    private final GuideHost host;
    private final Path release;
    private final TestHttp http = TestHttp.plain();

    /** The release's features that this build has not shown so far, by probe. */
    private final Map<String, Set<String>> missing = new TreeMap<>();

    private String leader;

    BuildComparison(GuideHost host, Path release) {
        this.host = host;
        this.release = release;
    }

    /** Runs all probes while the release serves the cluster. */
    void recordRelease() throws IOException {
        awaitLeader();
        List<String> probes = new ArrayList<>(List.of(GET + OPENAPI, GET + METRICS));
        for (String command : lines("commands.txt")) {
            for (String format : List.of("", " -o json", " -o table")) {
                probes.add(command + format);
            }
        }
        routes(OPENAPI).stream()
                .filter(route -> route.startsWith(GET) && !NOT_CALLED.matcher(route).find())
                .forEach(probes::add);
        assertTrue(probes.contains(GET + "/pd/api/v1/stores"), probes::toString);
        probes.forEach(probe -> missing.put(probe, features(probe, release)));
        for (String line : lines("intended.txt")) {
            String[] parts = line.split(" \\| ", 2);
            missing.get(parts[0]).remove(parts[1]);
        }
    }

    /**
     * Runs the probes while this build serves the cluster, and repeats those that lack something.
     */
    void probeThisBuild() {
        awaitLeader();
        AtomicInteger attempts = new AtomicInteger();
        Await.value(
                "the release's features",
                Duration.ofSeconds(1),
                () -> {
                    missing.forEach(
                            (probe, left) -> left.removeAll(features(probe, GuideHost.ROOT)));
                    excuseUnusedMetrics();
                    missing.values().removeIf(Set::isEmpty);
                    return missing;
                },
                left -> left.isEmpty() || attempts.incrementAndGet() == ATTEMPTS);
    }

    /**
     * Fails if the release, which serves the cluster again, has a feature that this build lacked.
     */
    void assertNothingIsLost() {
        awaitLeader();
        List<String> lost = new ArrayList<>();
        missing.forEach((probe, left) -> {
            System.out.println("not seen in this build: " + probe + " | " + left);
            left.retainAll(features(probe, release));
            left.forEach(feature -> lost.add(probe + " | " + feature));
        });
        assertEquals("", String.join("\n", lost), "restore these, or list them in intended.txt");
    }

    /**
     * Accepts a counter or histogram that this build registers but does not export yet, because its
     * first event has not happened. METRICS.md is generated from the registry.
     */
    private void excuseUnusedMetrics() throws IOException {
        String registered = Files.readString(GuideHost.ROOT.resolve("pd-node/docs/METRICS.md"));
        Set<String> left = missing.getOrDefault(GET + METRICS, Set.of());
        for (String feature : List.copyOf(left)) {
            Matcher family = EVENT_METRIC.matcher(feature);
            if (family.matches() && registered.contains(family.replaceFirst("| `$1` | $2 |"))) {
                String series = feature.split(" ", 2)[0] + "(_bucket|_count|_sum)? .*";
                left.removeIf(one -> one.matches(series));
            }
        }
    }

    /** Waits until the leader has heard from all stores and regions, and runs its schedulers. */
    private void awaitLeader() {
        host.awaitTrue("store --jq '[.stores[].store.state_name] == [\"Up\", \"Up\", \"Up\"]'");
        host.awaitTrue("region --jq '[.regions[] | select(.leader.id > 0)] | length >= 8'");
        host.awaitTrue("scheduler show --jq 'length > 0'");
        leader =
                host.awaitPdctl(
                                "member leader show -o raw --jq '.client_urls[0]'",
                                url -> host.clientUrls().contains(url.strip()))
                        .strip();
        Await.until("the stores' metrics", () -> get(METRICS).body().contains("store_up_count"));
    }

    private Set<String> features(String probe, Path checkout) {
        boolean items = !ACTIVITY.matcher(probe).find();
        if (!probe.startsWith(GET)) {
            Map<String, String> environment =
                    Map.of(
                            "HOME",
                            host.path("").toString(),
                            "PD_ADDR",
                            String.join(",", host.clientUrls()));
            Pdctl.Output output = Pdctl.inProcess(checkout, environment, probe);
            Set<String> features = OutputFeatures.ofText(output.out(), items);
            features.add("exit code " + output.exitCode());
            return features;
        }
        String path = probe.substring(GET.length());
        if (path.equals(OPENAPI) || path.equals(SWAGGER)) {
            return routes(path);
        }
        HttpResponse<String> response = get(path);
        Set<String> features =
                path.equals(METRICS)
                        ? OutputFeatures.ofMetrics(response.body())
                        : OutputFeatures.ofText(response.body(), items);
        // PD reports an empty list of recent activity as an error.
        int status = response.statusCode();
        features.add(items || status == 404 ? "status " + status : "served");
        return features;
    }

    /** Returns the method and path of each route in the server's OpenAPI description. */
    private Set<String> routes(String document) {
        Map<?, ?> description = (Map<?, ?>) JsonTree.parse(Bytes.utf8(get(document).body()));
        Set<String> routes = new TreeSet<>();
        ((Map<?, ?>) description.get("paths"))
                .forEach((path, methods) -> {
                    for (Object method : ((Map<?, ?>) methods).keySet()) {
                        routes.add(method.toString().toUpperCase(Locale.ROOT) + " " + path);
                    }
                });
        return routes;
    }

    private HttpResponse<String> get(String path) {
        return http.get(leader + path);
    }

    private static List<String> lines(String name) throws IOException {
        return Files.readAllLines(RESOURCES.resolve(name)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
