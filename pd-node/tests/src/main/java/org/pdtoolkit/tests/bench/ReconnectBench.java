package org.pdtoolkit.tests.bench;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.bench.report.Statistics;
import org.pdtoolkit.tests.process.ProcessCluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the latency of timestamps under mutual TLS while curl reconnects. */
@Command(
        name = "tls",
        description = "The p99.9 of timestamps while 1,000 TLS clients reconnect. Needs curl.")
final class ReconnectBench extends Comparison {
    private static final int SECONDS = 10;

    /**
     * One curl opens at most 300 connections at a time. Like real clients, these retry, use X25519
     * whatever OpenSSL's configuration says, and take no CPU time from the server.
     */
    private static final String CLIENTS =
            """
            seq 4 | xargs -P 4 -I{} nice -n 19 curl -sf --no-progress-meter --noproxy '*' \
            --http1.1 --curves X25519 --no-sessionid -H 'Connection: close' \
            --retry 20 --retry-delay 1 --retry-all-errors \
            --parallel --parallel-immediate --parallel-max 250 \
            --cacert "$1" --cert "$2" --key "$3" "$4/pd/api/v1/ping?[1-250]" >/dev/null
            """;

    @Option(names = "--rounds", description = "Rounds of 10 s; the first meets a cold server.")
    private int rounds = 3;

    @Override
    void run() throws Exception {
        require(Programs.find(null, "curl").isPresent(), "curl not found; install it");
        TlsFiles tls = certificates();
        Map<String, ProcessCluster> clusters = new HashMap<>();
        for (String system : systems()) {
            clusters.put(system, cluster(server(system), 1, "", Optional.of(tls)));
            clusters.get(system).start();
        }
        for (int round = 0; round < rounds; round++) {
            for (String system : systems()) {
                measure(system, clusters.get(system), tls);
            }
        }
        clusters.values().forEach(ProcessCluster::close);
    }

    private void measure(String system, ProcessCluster cluster, TlsFiles tls) throws Exception {
        String url = cluster.leaderUrl();
        ScheduledTimestamps.measure(url, Optional.of(tls), cluster.header(), SECONDS / 2);
        FutureTask<Double> reconnects =
                new FutureTask<>(() -> {
                    long began = System.nanoTime();
                    Programs.output(
                            "sh",
                            "-c",
                            CLIENTS,
                            "sh",
                            tls.authority().orElseThrow(),
                            tls.certificate(),
                            tls.key(),
                            url);
                    return Timing.millisSince(began) / 1_000;
                });
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(reconnects);
        List<Double> millis =
                ScheduledTimestamps.measure(url, Optional.of(tls), cluster.header(), SECONDS);
        record("reconnect p999_ms", system, Statistics.quantile(millis, 0.999));
        record("reconnect seconds", system, reconnects.get());
    }
}
