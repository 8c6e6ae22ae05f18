package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.ClusterTolerance;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.FaultTolerance.Level;

/** States the fault tolerance, and warns if the stores and their labels allow a better one. */
record ToleranceChecks(
        ClusterView cluster, StoreLiveness stores, Commands commands, CheckReport report) {
    static final String TOLERANCE = "tolerance";
    static final String LABELS = "labels";

    /** With fewer domains, one of them always holds half or more of a region's voters. */
    static final int DOMAINS_MIN = 3;

    /** The pause before a second scan, because a split leaves a hole for a moment. */
    private static final long RECHECK_MILLIS = 1_500;

    void run(Consumer<String> progress) {
        FaultTolerance tolerance = new Outages(cluster.client()).onProgress(progress).tolerance();
        if (!tolerance.complete()) {
            cluster.client().pause(RECHECK_MILLIS);
            tolerance = new Outages(cluster.client()).onProgress(progress).tolerance();
        }
        List<Level> levels = tolerance.levels();
        state(tolerance);
        report.attempt(LABELS, () -> labels(levels));
    }

    private void state(FaultTolerance tolerance) {
        List<Member> members = cluster.health().members();
        ClusterTolerance withPd = ClusterTolerance.read(cluster.client(), tolerance, members);
        String summary = withPd.summary();
        Level misplaced = null;
        boolean anyStoreIsCritical = false;
        for (Level level : tolerance.levels()) {
            anyStoreIsCritical |= isStores(level) && !level.risks().isEmpty();
            if (level.domains() >= DOMAINS_MIN
                    && level.risks().stream().anyMatch(risk -> risk.misplaced() > 0)) {
                misplaced = level;
            }
        }
        boolean failed =
                !stores.tikvIn(StoreLiveness.State.SILENT).isEmpty() || !stores.stalled().isEmpty();
        if (tolerance.unavailable() > 0 || (anyStoreIsCritical && failed)) {
            report.warning(
                    TOLERANCE,
                    summary,
                    "stop no other store until the dead stores are back or replaced");
        } else if (misplaced != null) {
            misplaced(summary, misplaced.name(), tolerance.levels());
        } else if (!withPd.limitedAt().isEmpty()) {
            report.warning(
                    TOLERANCE,
                    summary,
                    members.stream().allMatch(member -> member.problem().isEmpty())
                            ? "no transaction starts without PD: place three or more members"
                                    + " so that no "
                                    + withPd.limitedAt()
                                    + " has half of them or more; see 'pdctl member add'"
                            : "follow the steps of the checks quorum and members");
        } else if (!tolerance.complete()) {
            report.warning(TOLERANCE, summary, "run doctor again in a minute");
        } else {
            report.ok(TOLERANCE, summary);
        }
    }

    private void misplaced(String summary, String key, List<Level> levels) {
        String problem = "regions have half or more of their voters in one " + key;
        if (!isOnAnyStore(key)) {
            report.warning(
                    TOLERANCE,
                    summary,
                    problem
                            + ", judging by the stores' addresses. Give each store a host label,"
                            + " and add host to location-labels");
        } else if (isolatingLabels().contains(key)) {
            report.warning(
                    TOLERANCE,
                    summary,
                    problem
                            + ". PD separates them if each "
                            + key
                            + " has a store with room; if they stay, check the rules",
                    commands.pdctl("config placement-rules show"));
        } else {
            report.warning(
                    TOLERANCE,
                    summary,
                    problem + ", because location-labels lacks " + key + ". Preview the moves",
                    setLocationLabels(key, levels));
        }
    }

    /** Warns of location labels that stores lack, and of store labels that PD does not use. */
    private void labels(List<Level> levels) {
        long storeCount = levels.isEmpty() ? 0 : levels.get(0).domains();
        for (Level level : levels) {
            String key = level.name();
            if (locationLabels().contains(key) && !level.unlabeled().isEmpty()) {
                report.warning(
                        LABELS,
                        "location-labels has "
                                + key
                                + ", but that label is missing on "
                                + Words.stores(level.unlabeled()),
                        "set the label with 'pdctl store label', or correct location-labels");
            } else if (FaultTolerance.LOCATION_LABELS.contains(key)
                    && level.domains() > 1
                    && level.domains() < storeCount
                    && isOnAnyStore(key)
                    && !isolatingLabels().contains(key)
                    && !constrainedLabels().contains(key)) {
                report.warning(
                        LABELS,
                        "stores have "
                                + key
                                + " labels that no rule uses, so PD may put a quorum in one "
                                + key,
                        "add " + key + " to location-labels. Preview the moves",
                        setLocationLabels(key, levels));
            }
        }
        report.okIfSilent(LABELS, "no location label is missing or needs a rule");
    }

    /** Returns the dry run that adds a key, and the usual labels of all stores, in their order. */
    private String setLocationLabels(String key, List<Level> levels) {
        List<String> keys = new ArrayList<>(locationLabels());
        List<Level> coarseFirst = new ArrayList<>(levels);
        coarseFirst.sort((a, b) -> Long.compare(a.domains(), b.domains()));
        int position = 0;
        for (Level level : coarseFirst) {
            String name = level.name();
            boolean usual =
                    FaultTolerance.LOCATION_LABELS.contains(name)
                            && level.unlabeled().isEmpty()
                            && isOnAnyStore(name);
            if (keys.contains(name)) {
                position = Math.max(position, keys.indexOf(name) + 1);
            } else if (usual || name.equals(key)) {
                keys.add(position++, name);
            }
        }
        return commands.pdctl("config set location-labels --dry-run", String.join(",", keys));
    }

    private static boolean isStores(Level level) {
        return level.name().equals(FaultTolerance.STORE);
    }

    private boolean isOnAnyStore(String key) {
        return stores.stores().values().stream()
                .anyMatch(store -> !store.info().label(key).isEmpty());
    }

    private List<String> locationLabels() {
        return cluster.replication().locationKeys().stream().map(ToleranceChecks::lower).toList();
    }

    /** Returns the labels by which the settings or any rule separate replicas. */
    private Set<String> isolatingLabels() {
        Set<String> keys = new TreeSet<>(locationLabels());
        for (RuleApi.PlacementRule rule : rules()) {
            rule.locationLabels().forEach(key -> keys.add(lower(key)));
        }
        return keys;
    }

    private Set<String> constrainedLabels() {
        Set<String> keys = new TreeSet<>();
        for (RuleApi.PlacementRule rule : rules()) {
            rule.labelConstraints().forEach(c -> keys.add(lower(c.key())));
        }
        return keys;
    }

    private List<RuleApi.PlacementRule> rules() {
        boolean enabled = cluster.replication().enablePlacementRules();
        return enabled ? cluster.cached("the placement rules", RuleApi.RULES) : List.of();
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
