package org.pdtoolkit.schedule.checker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.RuleNotation;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Builds a test cluster from one line. {@code 1z1h1:4 2z2/down 3/tiflash} has store 1 in zone z1 on
 * host h1 with four regions, store 2 without a heartbeat for 31 minutes, and TiFlash store 3. The
 * other states are {@code away} (no heartbeat for a minute), {@code busy}, {@code removing} and
 * {@code gone} (unknown to PD).
 */
final class Scenario {
    private static final long MINUTE = 60_000;
    private static final Pattern STORE =
            Pattern.compile("(\\d+)((?:[a-z]\\d+)*)(?::(\\d+))?(?:/(\\w+))?");

    final Cluster cluster = Fixture.cluster();
    final Map<OperatorKind, Integer> running = new HashMap<>();
    private CheckerController check;
    private long fillers = 1_000;

    Scenario(String stores) {
        // Start the clock late enough that a store's last heartbeat can lie far in the past.
        cluster.now(10 * 60 * MINUTE);
        for (String text : stores.split(" ", -1)) {
            store(text);
        }
    }

    Scenario store(String text) {
        Matcher parts = STORE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text);
        }
        long id = Long.parseLong(parts.group(1));
        String state = parts.group(4) == null ? "" : parts.group(4);
        Map<String, String> labels = new HashMap<>(RuleNotation.labels(parts.group(2)));
        if (state.equals("tiflash")) {
            labels.put("engine", "tiflash");
        }
        Store store = Fixture.store(cluster, id, labels);
        long now = cluster.now();
        switch (state) {
            case "down" -> store.heartbeat(store.stats(), now - 31 * MINUTE);
            case "away" -> store.heartbeat(store.stats(), now - MINUTE);
            case "busy" -> store.heartbeat(busy(store.stats()), now);
            case "removing" -> store.info(store.info().withState(NodeState.REMOVING));
            case "gone" -> cluster.stores().remove(id);
            default -> {}
        }
        for (int i = 0; parts.group(3) != null && i < Integer.parseInt(parts.group(3)); i++) {
            String start = "~" + ++fillers;
            String end = "~" + (fillers + 1);
            cluster.regions().put(Fixture.region(fillers, start, end, id + "*"));
        }
        return this;
    }

    private static StoreStats busy(StoreStats stats) {
        return new StoreStats(
                stats.capacityBytes(),
                stats.availableBytes(),
                stats.usedBytes(),
                0,
                0,
                0,
                true,
                false,
                0,
                Map.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                0);
    }

    Scenario with(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
        return this;
    }

    /** Replaces all placement rules; see {@link RuleNotation}. */
    Scenario rules(String texts) {
        RuleChange change = cluster.rules().change().deleteBundles(group -> true);
        RuleNotation.of(texts).forEach(change::set);
        cluster.rules(change.build(0));
        return this;
    }

    Scenario rule(Rule rule) {
        cluster.rules(cluster.rules().change().set(rule).build(0));
        return this;
    }

    /** Returns the checker controller. It is created on first use, which sets PD's start time. */
    CheckerController check() {
        if (check == null) {
            check =
                    new CheckerController(
                            cluster, kind -> running.getOrDefault(kind, 0), store -> 0);
        }
        return check;
    }

    /**
     * Returns the region's next operator, such as {@code add-rule-peer HIGH AL3 PL3}, or {@code
     * none}.
     */
    String nextOperator(Region region) {
        return text(check().check(region, (by, reason, regionId, storeId) -> {}));
    }

    String nextOperator(String peers) {
        return nextOperator(Fixture.region(1, peers));
    }

    static String text(List<Operator> operators) {
        return operators.isEmpty()
                ? "none"
                : operators.stream().map(Scenario::text).collect(Collectors.joining("; "));
    }

    private static String text(Operator operator) {
        boolean medium = operator.priority() == Priority.MEDIUM;
        return operator.description()
                + (medium ? " " : " " + operator.priority() + " ")
                + StepNotation.of(operator);
    }
}
