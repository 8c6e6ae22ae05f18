package org.pdtoolkit.units;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A version of pd-server. This class lists the supported releases and how they differ from each
 * other and from PD's master (ADR 0029). Other code asks for a {@link Trait}, and compares no
 * versions.
 */
public record PdRelease(int major, int minor, int patch) implements Comparable<PdRelease> {
    /** The newest known tag of each supported release, oldest first. */
    public static final List<PdRelease> SUPPORTED =
            List.of(
                    new PdRelease(6, 5, 12),
                    new PdRelease(7, 1, 6),
                    new PdRelease(7, 5, 7),
                    new PdRelease(8, 1, 2),
                    new PdRelease(8, 5, 7));

    /** PD's development branch, whose builds carry this version or a pre-release of it. */
    public static final PdRelease MASTER = new PdRelease(9, 0, 0);

    /** The type of the only scheduler that the releases have, and master and pd-node lack. */
    public static final String SPLIT_BUCKET = "split-bucket";

    public static final String SPLIT_BUCKET_NAME = SPLIT_BUCKET + "-scheduler";

    /** The names under which older releases report and store settings, by current name. */
    public static final Map<String, String> OLD_SETTING_NAMES =
            Map.of(
                    "tick-interval",
                    "TickInterval",
                    "election-interval",
                    "ElectionInterval",
                    "enable-prevote",
                    "PreVote",
                    "schedule.switch-witness-interval",
                    "schedule.swtich-witness-interval");

    /** The scheduler types to which {@link Trait#NAME_IN_SCHEDULER_RECORD} applies. */
    public static final Set<String> SCHEDULERS_WITH_STORED_NAME =
            Set.of(
                    "balance-region",
                    "label",
                    "random-merge",
                    "shuffle-hot-region",
                    "shuffle-leader");

    /** The names of the schedulers without settings, whose record is the JSON value null. */
    public static final Set<String> SCHEDULERS_WITH_NULL_RECORD =
            Set.of(SPLIT_BUCKET_NAME, "transfer-witness-leader-scheduler");

    private static final Pattern VERSION =
            Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})([-+].*)?");

    /** The first version with a scheduler type. The oldest release has all other types. */
    private static final Map<String, String> SCHEDULER_SINCE =
            Map.of(
                    "balance-witness",
                    "7.1.0",
                    "transfer-witness-leader",
                    "7.1.0",
                    "evict-slow-trend",
                    "7.1.0",
                    "balance-range",
                    "8.5.4",
                    "evict-stopping-store",
                    "8.5.5");

    /** The first supported release with a route that pdctl calls, by the start of its path. */
    private static final Map<String, String> ROUTE_SINCE =
            Map.of(
                    "/pd/api/v2/keyspaces",
                    "7.1",
                    "/resource-manager/",
                    "7.1",
                    "/pd/api/v1/stores/check",
                    "7.5",
                    "/pd/api/v1/hotspot/buckets",
                    "7.5",
                    "/pd/api/v1/regions/keyspace/",
                    "7.5",
                    "/pd/api/v1/regions/readquery",
                    "8.5",
                    "/pd/api/v1/regions/writequery",
                    "8.5");

    /** A behaviour that only some versions have. The bounds are exact for supported releases. */
    public enum Trait {
        /** Global config items carry their data in {@code value}, not in {@code payload}. */
        GLOBAL_CONFIG_VALUE("6.5.0", "7.1.0"),
        /** Stores schedule.switch-witness-interval under its old name. */
        MISSPELLED_WITNESS_INTERVAL("6.5.0", "7.5.0"),
        /** Some schedulers take their name from the field {@code name} of their record. */
        NAME_IN_SCHEDULER_RECORD("6.5.0", "8.5.0"),
        /** Says scatter-range-NAME instead of scatter-range-scheduler-NAME. */
        SHORT_SCATTER_RANGE_NAME("6.5.0", "8.5.0"),
        /** The Overview board expects one series for each size in pd_cluster_status. */
        CLUSTER_TOTAL_METRICS("6.5.0", "9.0.0"),
        /** Counts balance moves by store and direction, not by source and target. */
        BALANCE_METRICS_BY_STORE("8.5.5"),
        /** Has the resource manager. */
        RESOURCE_GROUPS("7.1.0"),
        /** Ignores the list entry and the record of a scheduler that it lacks. */
        SKIPS_UNKNOWN_SCHEDULERS("8.5.0"),
        /** The hot region scheduler knows the priority {@code cpu}. */
        CPU_PRIORITY("8.5.7"),
        /** TiKV reports load-based splits, but split-scatter-schedule-limit is 0 by default. */
        SPLIT_SCATTER_OFF("8.5.7", "9.0.0"),
        /** Refuses a store whose engine label has an unknown value. */
        CHECKS_ENGINE("9.0.0"),
        /** Has txn safe points and global GC barriers, not only service safe points. */
        GC_STATES("9.0.0");

        private final String since;

        /** The first version without the trait, or null. */
        private final String until;

        Trait(String since) {
            this(since, null);
        }

        Trait(String since, String until) {
            this.since = since;
            this.until = until;
        }
    }

    /** Parses a version such as {@code v8.5.3} or {@code 7.5.6-hotfix}, ignoring the suffix. */
    public static Optional<PdRelease> parse(String version) {
        Matcher parts = VERSION.matcher(version);
        return parts.matches()
                ? Optional.of(
                        new PdRelease(
                                Integer.parseInt(parts.group(1)),
                                Integer.parseInt(parts.group(2)),
                                Integer.parseInt(parts.group(3))))
                : Optional.empty();
    }

    /** Returns whether pd-server reports this version when built from master or without a tag. */
    public static boolean isDevelopmentBuild(String version) {
        return parse(version)
                .map(MASTER::equals)
                .orElse(version.matches("|None|[0-9a-f]{7,40}(-dirty)?"));
    }

    /** Returns the release to assume in a move from or to a version; empty if unsupported. */
    public static Optional<PdRelease> forMove(String version) {
        return isDevelopmentBuild(version)
                ? Optional.of(MASTER)
                : parse(version).filter(PdRelease::isSupported);
    }

    /** Returns the supported releases for a message, as in "6.5, 7.1". */
    public static String supportedSeries() {
        return SUPPORTED.stream().map(PdRelease::series).collect(Collectors.joining(", "));
    }

    /** Returns pd-node's name for a scheduler that a release or its client has named. */
    public static String currentSchedulerName(String name) {
        return name.replaceFirst("^scatter-range-(?!scheduler(-|$))", "scatter-range-scheduler-");
    }

    /** Returns the series that introduced an HTTP route, if it is one that older releases lack. */
    public static Optional<String> firstWithRoute(String path) {
        return ROUTE_SINCE.entrySet().stream()
                .filter(route -> path.startsWith(route.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Returns the major and minor version, as in "8.5". */
    public String series() {
        return major + "." + minor;
    }

    /** Returns the newest known tag of this series, or empty if the series is not supported. */
    public Optional<PdRelease> newestPatch() {
        return SUPPORTED.stream().filter(tag -> tag.series().equals(series())).findAny();
    }

    public boolean isSupported() {
        return newestPatch().isPresent();
    }

    public boolean has(Trait trait) {
        return atLeast(trait.since) && (trait.until == null || !atLeast(trait.until));
    }

    /** Returns whether a new leader resets flow-round-by-digit without trace-region-flow. */
    public boolean resetsFlowRounding() {
        return Set.of("7.1", "8.1").contains(series());
    }

    /** Returns whether this version can run a type of {@code schedulers-v2}. */
    public boolean hasScheduler(String type) {
        return type.equals(SPLIT_BUCKET)
                ? compareTo(MASTER) < 0
                : atLeast(SCHEDULER_SINCE.getOrDefault(type, "0.0.0"));
    }

    /** Returns the scheduler types that this version starts unless they are listed as disabled. */
    public List<String> defaultSchedulers() {
        List<String> types =
                new ArrayList<>(List.of("balance-region", "balance-leader", "hot-region"));
        if (!atLeast("7.1.0")) {
            types.add(SPLIT_BUCKET);
        } else if (!atLeast("7.5.5")) {
            types.addAll(List.of("balance-witness", "transfer-witness-leader"));
        }
        if (atLeast("8.1.0")) {
            types.add("evict-slow-store");
        }
        if (hasScheduler("evict-stopping-store")) {
            types.add("evict-stopping-store");
        }
        return types;
    }

    private boolean atLeast(String version) {
        return compareTo(parse(version).orElseThrow()) >= 0;
    }

    @Override
    public int compareTo(PdRelease other) {
        return Comparator.comparingInt(PdRelease::major)
                .thenComparingInt(PdRelease::minor)
                .thenComparingInt(PdRelease::patch)
                .compare(this, other);
    }

    /** Returns the tag, as in "v8.5.3". */
    @Override
    public String toString() {
        return "v" + series() + "." + patch;
    }
}
