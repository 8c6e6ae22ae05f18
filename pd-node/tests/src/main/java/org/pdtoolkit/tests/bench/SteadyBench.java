package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.tests.bench.report.Statistics;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures one system at a time, because an idle server still checks its regions. */
@Command(
        name = "steady",
        description = {
            "500 timestamps a second on a fixed schedule, while each region sends a heartbeat a"
                    + " minute."
        })
final class SteadyBench extends Comparison {
    private static final String OUR_STEPS =
            "heap|doctor|top|ok-to-stop|region-list|failover|transfer|rolling-restart|join";
    private static final String COMMON_STEPS = "drain|scale-out|lost-store";
    private static final Duration PATIENCE = Timing.PATIENCE;
    private static final int POLL_MILLIS = 250;
    private static final int DOWN_SECONDS = 30;

    /** The peers that a store may gain or lose in a minute, in the steps that move peers. */
    private static final int STORE_LIMIT = 200;

    /** The time for the burst that the store limits allow at first. */
    private static final int BURST_SECONDS = 10;

    private static final int NEW_STORES = 5;
    private static final long LOST_STORE = 1;
    private static final long DRAINED_STORE = 2;
    private static final Pattern SAMPLE =
            Pattern.compile("(?m)^(pd_region_cache_regions|jvm_gc_pause_seconds_\\S+) (\\S+)$");

    @Option(names = "--regions", description = "Regions.")
    private int regions = 100_000;

    @Option(names = "--stores", description = "Stores, at least 3.")
    private int stores = 50;

    @Option(names = "--members", description = "Members.")
    private int members = 1;

    @Option(names = "--rate", description = "The most region heartbeats a second.")
    private int rateMax = 1_000_000;

    @Option(names = "--warm-up", description = "Seconds of load before the first round.")
    private int warmUp = 20;

    @Option(
            names = "--seconds",
            description = "Duration of a round, and of a step that moves peers.")
    private int seconds = 60;

    @Option(names = "--rounds", description = "Rounds.")
    private int rounds = 1;

    @Option(names = "--restarts", description = "Times to kill and start all members at the end.")
    private int restarts;

    @Option(
            names = "--steps",
            split = ",",
            description = {
                "Further measurements under the load: " + COMMON_STEPS + ".",
                "Only on pd-node: " + OUR_STEPS + "; the last four need three members."
            })
    private List<String> steps = List.of();

    private String system;
    private ProcessCluster cluster;

    /** Connections on which no region heartbeats are ahead of a call. */
    private PdEndpoints clients;

    private RegionLoader loader;

    private interface Step {
        void run() throws Exception;
    }

    @Override
    void run() throws Exception {
        require(stores >= 3 && stores <= regions, "--stores takes 3 to " + regions);
        steps.forEach(step ->
                require(
                        step.matches(OUR_STEPS + "|" + COMMON_STEPS),
                        "unknown step '" + step + "'"));
        for (String each : systems()) {
            try (ProcessCluster started = start(each, members, "");
                    PdEndpoints connections = new PdEndpoints(started.clientUrls())) {
                system = each;
                cluster = started;
                clients = connections;
                loader = null;
                measureSystem();
            }
        }
    }

    private void measureSystem() throws Exception {
        cluster.awaitLeader(PATIENCE);
        if (restarts > 0) {
            restartAll("empty_");
        }
        say("sending %d regions to %s", regions, system);
        loader = RegionLoader.fill(cluster.endpoints().channel(leaderUrl()), regions, stores);
        double rate = Math.min(rateMax, regions / 60.0);
        try (SteadyHeartbeats heartbeats =
                new SteadyHeartbeats(cluster.endpoints(), clients, loader, rate)) {
            ScheduledTimestamps.measure(leaderUrl(), loader.header(), warmUp);
            for (int round = 0; round < rounds; round++) {
                latency("", heartbeats);
            }
            for (String step : steps) {
                if (system.equals(OURS) || step.matches(COMMON_STEPS)) {
                    step(step, heartbeats);
                }
            }
            for (int round = 0; round < restarts; round++) {
                restartAll("");
            }
        }
    }

    private void step(String step, SteadyHeartbeats heartbeats) throws Exception {
        switch (step) {
            case "heap" -> print("live_heap_mib", LiveHeap.of(leader().pid()).mib());
            case "doctor", "top" -> time(step + "_seconds", () -> pdctl(step));
            case "ok-to-stop" -> time("ok_to_stop_seconds", () -> pdctl("store ok-to-stop 3"));
            case "region-list" -> regionList();
            case "failover" -> {
                NodeProcess old = leader();
                withoutTimestamps(
                        step,
                        () -> {
                            old.kill();
                            cluster.awaitLeader(PATIENCE);
                        });
                old.start();
                awaitRegions(cluster.clientUrl(old.name()));
            }
            case "transfer" -> {
                int next = (cluster.nodes().indexOf(leader()) + 1) % cluster.nodes().size();
                withoutTimestamps(
                        step,
                        () -> cluster.transferLeader(cluster.nodes().get(next).name(), PATIENCE));
            }
            case "rolling-restart" -> withoutTimestamps("rolling_restart", this::rollingRestart);
            case "join" -> withoutTimestamps(step, this::join);
            case "drain" -> drain(heartbeats);
            case "scale-out" -> scaleOut(heartbeats);
            case "lost-store" -> loseStore(heartbeats);
            default -> throw new IllegalArgumentException("unknown step '" + step + "'");
        }
    }

    private NodeProcess leader() {
        return cluster.node(cluster.awaitLeader(PATIENCE));
    }

    private String leaderUrl() {
        return cluster.clientUrl(leader().name());
    }

    private void latency(String prefix, SteadyHeartbeats heartbeats) throws Exception {
        String url = leaderUrl();
        ProcessHandle process = ProcessUsage.of(leader());
        boolean ours = system.equals(OURS);
        Map<String, Double> before = ours ? metrics(url) : Map.of();
        double cpu = ProcessUsage.cpu(process);
        long sent = heartbeats.sent();
        List<Double> millis = ScheduledTimestamps.measure(url, loader.header(), seconds);
        print(prefix + "cores", (ProcessUsage.cpu(process) - cpu) / seconds);
        print(prefix + "heartbeats_a_second", (double) (heartbeats.sent() - sent) / seconds);
        print(prefix + "p50_ms", Statistics.quantile(millis, 0.5));
        print(prefix + "p99_ms", Statistics.quantile(millis, 0.99));
        print(prefix + "p999_ms", Statistics.quantile(millis, 0.999));
        print(prefix + "max_ms", Statistics.quantile(millis, 1));
        print(prefix + "resident_mib", (double) ProcessUsage.residentMib(process));
        if (ours) {
            Map<String, Double> added = metrics(url);
            before.forEach((name, value) -> added.merge(name, -value, Double::sum));
            double pauses = added.getOrDefault("jvm_gc_pause_seconds_count", 0.0);
            print(prefix + "pauses", pauses);
            print(
                    prefix + "pauses_over_10_ms",
                    pauses - added.getOrDefault("jvm_gc_pause_seconds_bucket{le=\"0.01\"}", 0.0));
            print(
                    prefix + "paused_ms",
                    1_000 * added.getOrDefault("jvm_gc_pause_seconds_sum", 0.0));
        }
    }

    /** Kills all members, and times their start until the first timestamp and until all routes. */
    private void restartAll(String prefix) throws Exception {
        cluster.nodes().forEach(NodeProcess::kill);
        try (TsoClient client = new TsoClient(clients, 0, 1).start()) {
            long from = System.nanoTime();
            cluster.start();
            TsoClient.awaitMore(List.of(client), 1, PATIENCE);
            print(prefix + "first_timestamp_seconds", Timing.millisSince(from) / 1_000);
            if (loader != null) {
                Timing.poll(
                        "all routes",
                        () ->
                                Programs.get(leaderUrl() + "/pd/api/v1/regions/count")
                                        .matches(
                                                "(?s).*\"count\": *" + loader.regions() + "\\D.*"));
                print("all_routes_seconds", Timing.millisSince(from) / 1_000);
            }
        }
    }

    private void rollingRestart() throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            node.stop();
            node.start();
            pdctl("wait ready --caught-up --wait 15m --members " + cluster.nodes().size());
        }
    }

    /** Joins a member, waits until it has all regions, and removes it again. */
    private void join() throws Exception {
        try (NodeProcess joiner = cluster.add("joiner", "--join=" + leaderUrl())) {
            joiner.with(nodeVariables()).start();
            awaitRegions(cluster.clientUrl("joiner"));
            pdctl("member delete name joiner");
        }
    }

    /**
     * Lists the ten most written regions that match a filter, with pdctl and as pd-ctl's users do.
     */
    private void regionList() throws Exception {
        String url = leaderUrl();
        measure(
                "region_list",
                Programs.PDCTL,
                "-u",
                url,
                "region",
                "--not-store",
                "4",
                "--peers",
                "3",
                "--sort",
                "write",
                "--limit",
                "10");
        String filter =
                "[.regions[] | select((.peers | length) == 3 and all(.peers[]; .store_id != 4))]"
                        + " | sort_by(-.written_bytes) | .[:10]";
        measure(
                "curl_jq",
                "sh",
                "-c",
                "curl -sf \"$0\" | jq \"$1\"",
                url + "/pd/api/v1/regions",
                filter);
    }

    /** Reports the time of a command, and the peak memory of its largest process. */
    private void measure(String name, String... command) throws Exception {
        long from = System.nanoTime();
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        long peakMib = 0;
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            try {
                peakMib =
                        Math.max(
                                peakMib,
                                Stream.concat(Stream.of(process.toHandle()), process.descendants())
                                        .mapToLong(ProcessUsage::peakResidentMib)
                                        .max()
                                        .orElse(0));
            } catch (UncheckedIOException e) {
                // The process has just exited.
            }
        }
        if (process.exitValue() != 0) {
            throw new IOException(name + " exited with " + process.exitValue());
        }
        print(name + "_seconds", Timing.millisSince(from) / 1_000);
        print(name + "_peak_mib", (double) peakMib);
    }

    private void loseStore(SteadyHeartbeats heartbeats) throws Exception {
        pdctl("store limit all " + STORE_LIMIT);
        pdctl("config set max-store-down-time " + DOWN_SECONDS + "s");
        long from = System.nanoTime();
        heartbeats.lose(LOST_STORE);
        // Earlier moves are balancing. The store's last heartbeat can be one interval old.
        Timing.sleep(1_000L * DOWN_SECONDS - RegionLoader.STORE_HEARTBEAT_MILLIS);
        LongSupplier replaced = () -> heartbeats.peersRemoved(id -> id == LOST_STORE);
        long balanced = replaced.getAsLong();
        Timing.poll("a repair", () -> replaced.getAsLong() > balanced);
        print("first_repair_seconds_after_down", Timing.millisSince(from) / 1_000 - DOWN_SECONDS);
        moves("repair_", heartbeats, replaced);
        print("repairs_started", (double) (replaced.getAsLong() - balanced));
    }

    /** Drains a store for a while, and then takes it back. */
    private void drain(SteadyHeartbeats heartbeats) throws Exception {
        pdctl("store limit all " + STORE_LIMIT);
        pdctl("store delete " + DRAINED_STORE + " --yes");
        moves("drain_", heartbeats, () -> heartbeats.peersRemoved(id -> id == DRAINED_STORE));
        print("drain_allowed_a_minute", (loader.stores() - 1) * STORE_LIMIT);
        pdctl("store cancel-delete " + DRAINED_STORE);
    }

    private void scaleOut(SteadyHeartbeats heartbeats) throws Exception {
        heartbeats.addStores(NEW_STORES);
        pdctl("store limit all " + STORE_LIMIT);
        moves("scale_out_", heartbeats, () -> heartbeats.peersAdded(id -> id > loader.stores()));
        print("scale_out_allowed_a_minute", NEW_STORES * STORE_LIMIT);
    }

    /** Reports the rate of the moves that a step is about and of all others, and the latency. */
    private void moves(String prefix, SteadyHeartbeats heartbeats, LongSupplier moved)
            throws Exception {
        Timing.sleep(1_000L * BURST_SECONDS);
        long from = System.nanoTime();
        long wanted = moved.getAsLong();
        long all = heartbeats.peersAdded(id -> true);
        latency(prefix, heartbeats);
        wanted = moved.getAsLong() - wanted;
        all = heartbeats.peersAdded(id -> true) - all;
        double minutes = Timing.millisSince(from) / 60_000;
        print(prefix + "peers_a_minute", wanted / minutes);
        print(prefix + "other_peers_a_minute", Math.max(0, all - wanted) / minutes);
    }

    /** Reports the duration of a step, and its longest time without a timestamp. */
    private void withoutTimestamps(String name, Step step) throws Exception {
        TsoClient client = new TsoClient(clients, 0, 1).start();
        long from;
        try (client) {
            TsoClient.awaitMore(List.of(client), 10, PATIENCE);
            from = System.nanoTime();
            time(name + "_seconds", step);
            TsoClient.awaitMore(List.of(client), 100, PATIENCE);
        }
        print(
                name + "_gap_seconds",
                client.history().longestGapNanos(from, System.nanoTime()) / 1e9);
    }

    private void time(String name, Step step) throws Exception {
        long from = System.nanoTime();
        step.run();
        print(name, Timing.millisSince(from) / 1_000);
    }

    /** Runs a command. Findings of doctor, which has an exit code for them, are no failure. */
    private void pdctl(String words) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Programs.PDCTL,
                                "-u",
                                String.join(",", cluster.clientUrls()),
                                "-o",
                                "table"));
        command.addAll(List.of(words.split(" ", -1)));
        Path output = directory.resolve("pdctl-" + words.split(" ", 2)[0] + ".log");
        int code =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start()
                        .waitFor();
        if (code != 0 && !(words.equals("doctor") && Files.readString(output).contains("quorum"))) {
            throw new IOException("pdctl " + words + " failed: " + Files.readString(output));
        }
    }

    private void awaitRegions(String url) throws Exception {
        Timing.poll(
                "all regions at " + url,
                () ->
                        metrics(url).getOrDefault("pd_region_cache_regions", 0.0)
                                >= loader.regions());
    }

    private static Map<String, Double> metrics(String url) {
        Map<String, Double> values = new HashMap<>();
        SAMPLE.matcher(Programs.get(url + "/metrics"))
                .results()
                .forEach(line -> values.put(line.group(1), Double.valueOf(line.group(2))));
        return values;
    }

    private void print(String name, double value) {
        record("steady " + regions + " " + name, system, value);
    }
}
