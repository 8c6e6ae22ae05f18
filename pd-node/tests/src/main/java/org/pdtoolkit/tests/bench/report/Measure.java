package org.pdtoolkit.tests.bench.report;

import java.util.List;
import java.util.Locale;

/**
 * A row of the report.
 *
 * @param key the measure in the {@link Samples}
 * @param theirs the system in the samples that pd-node is compared with
 * @param factor converts a sample to the unit
 * @param kind how the samples are compared
 */
record Measure(String key, String theirs, String label, String unit, double factor, Kind kind) {
    enum Kind {
        /** Lower is better. */
        COST,
        /** Higher is better. */
        RATE,
        /** Each sample is a trial, with 1 for a failure and 0 for a success. */
        COUNT
    }

    static final List<Measure> ALL =
            List.of(
                    cost("failover", "No timestamps after kill -9 of the leader", "s", 1),
                    new Measure(
                            "failover",
                            "tuned",
                            "The same, with pd-server tuned",
                            "s",
                            1,
                            Kind.COST),
                    cost("sql kill", "No SQL commit after kill -9 of the leader", "s", 1),
                    cost("sql vanish", "No SQL commit after the leader's host vanishes", "s", 1),
                    cost("sql pause", "No SQL commit with the leader paused for 20 s", "s", 1),
                    cost("sql transfer", "No SQL commit in a planned leader transfer", "s", 1),
                    cost("sql restart", "No SQL commit after kill -9 and restart of all", "s", 1),
                    cost("quorum", "Start of a member that restores the quorum", "s", 1),
                    latency("warm 1x1 p50", "Timestamp latency, one caller, p50"),
                    latency("warm 1x1 p99", "Timestamp latency, one caller, p99"),
                    latency("warm 4x64 p50", "Timestamp latency, 256 callers, p50"),
                    latency("warm 4x64 p99", "Timestamp latency, 256 callers, p99"),
                    latency("failover 4x64 p50", "256 callers, first 10 s of a new leader, p50"),
                    latency("failover 4x64 p99", "256 callers, first 10 s of a new leader, p99"),
                    steady(200_000, "p99_ms", "timestamp p99", "ms"),
                    steady(200_000, "p999_ms", "timestamp p99.9", "ms"),
                    steady(200_000, "max_ms", "slowest timestamp", "ms"),
                    steady(200_000, "cores", "CPU", "cores"),
                    steady(200_000, "resident_mib", "memory", "MiB"),
                    steady(1_000_000, "p99_ms", "timestamp p99", "ms"),
                    steady(1_000_000, "p999_ms", "timestamp p99.9", "ms"),
                    steady(1_000_000, "max_ms", "slowest timestamp", "ms"),
                    steady(1_000_000, "cores", "CPU", "cores"),
                    steady(1_000_000, "resident_mib", "memory", "MiB"),
                    rate("tso rate", "Unbatched timestamp requests"),
                    cost("tso cpu", "CPU per unbatched timestamp request", "µs", 1),
                    rate("get-region rate", "Region lookups"),
                    rate("scan-regions rate", "Scans of 128 regions"),
                    rate("heartbeats rate", "Region heartbeats"),
                    cost("heartbeats cpu", "CPU per region heartbeat", "µs", 1),
                    cost("replace data moved", "Peers moved to replace a store", "peers", 1),
                    cost(
                            "two-lost moves until no region is critical",
                            "Repairs until no region is at risk",
                            "peers",
                            1),
                    new Measure(
                            "placement broken",
                            "theirs",
                            "Scheduling breaks a placement rule",
                            "clusters",
                            1,
                            Kind.COUNT),
                    cost("heartbeats memory", "Memory with 200,000 regions under load", "MiB", 1),
                    cost("3_idle_resident_mib", "Memory of an idle member", "MiB", 1 / 3.0),
                    cost(
                            "3_idle_percent",
                            "CPU of an idle member just after its start",
                            "% of a core",
                            1 / 3.0),
                    cost("1_cpu_seconds", "CPU time to start one member", "s", 1),
                    cost("pdctl", "A short pdctl command, beside pd-ctl", "ms", 1),
                    cost("pdctl tls", "The short command under mutual TLS", "ms", 1),
                    cost("pdctl shell", "The shell's start, beside pd-ctl -i", "ms", 1),
                    cost(
                            "reconnect p999_ms",
                            "Timestamp p99.9 while 1,000 TLS clients reconnect",
                            "ms",
                            1),
                    cost("reconnect seconds", "Until those clients have reconnected", "s", 1),
                    cost("cases median", "Single calls and commands, the median case", "ratio", 1),
                    cost("cases worst", "Single calls and commands, the worst case", "ratio", 1));

    boolean rate() {
        return kind == Kind.RATE;
    }

    boolean isCount() {
        return kind == Kind.COUNT;
    }

    private static Measure cost(String key, String label, String unit, double factor) {
        return new Measure(key, "theirs", label, unit, factor, Kind.COST);
    }

    private static Measure latency(String key, String label) {
        return cost("client " + key, label, "ms", 0.001);
    }

    private static Measure steady(int regions, String key, String what, String unit) {
        String label = String.format(Locale.US, "Steady load of %,d regions, %s", regions, what);
        return cost("steady " + regions + " " + key, label, unit, 1);
    }

    private static Measure rate(String key, String label) {
        return new Measure(key, "theirs", label, "per second", 1, Kind.RATE);
    }
}
