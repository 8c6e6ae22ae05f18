package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import org.pdtoolkit.tests.bench.ScaleClient;

/**
 * Changes a setting, a placement rule and a label rule in turn, and checks before each change that
 * the last acknowledged value is still there. Also adds and removes a scheduler.
 */
final class SettingCheck {
    private static final String API = "/pd/api/v1/";
    private static final String SCHEDULER = "shuffle-region-scheduler";
    private static final int STEPS_PER_SCHEDULER_CHANGE = 10;

    /**
     * A stored item.
     *
     * @param body the request that stores a value
     * @param marker the part of the read response, without white space, that shows a value
     */
    private record Item(
            String writePath,
            LongFunction<String> body,
            String readPath,
            LongFunction<String> marker,
            Register register) {}

    /** Each new rule covers another key range, so PD splits, adds a learner, and later merges. */
    private final List<Item> items =
            List.of(
                    new Item(
                            "config",
                            n -> "{\"schedule.max-snapshot-count\":" + (1_000 + n) + "}",
                            "config/schedule",
                            n -> "\"max-snapshot-count\":" + (1_000 + n) + ",",
                            new Register()),
                    new Item(
                            "config/rule",
                            n -> ScaleClient.rule("soak", "learner", "learner", 1, range(n)),
                            "config/rules",
                            SettingCheck::range,
                            new Register()),
                    new Item(
                            "config/region-label/rule",
                            n -> ScaleClient.labelRule("soak", "[{" + range(n) + "}]"),
                            "config/region-label/rules",
                            SettingCheck::range,
                            new Register()));

    private final SoakCluster cluster;
    private final Violations violations;
    private int steps;
    private volatile long acknowledged;

    SettingCheck(SoakCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
    }

    private static String range(long value) {
        return ScaleClient.range((int) value, (int) value + 1);
    }

    void step() throws IOException {
        steps++;
        // Followers forward these requests to the leader.
        String member = SoakCluster.MEMBERS.get(steps / items.size() % SoakCluster.MEMBERS.size());
        Item item = items.get(steps % items.size());
        verify(member, item);
        long value = item.register().next();
        cluster.http(member, "POST", API + item.writePath(), item.body().apply(value));
        item.register().acknowledged(value);
        acknowledged++;
        if (steps % STEPS_PER_SCHEDULER_CHANGE == 0) {
            if (cluster.http(member, "GET", API + "schedulers", "").contains(SCHEDULER)) {
                cluster.http(member, "DELETE", API + "schedulers/" + SCHEDULER, "");
            } else {
                cluster.http(
                        member, "POST", API + "schedulers", "{\"name\":\"" + SCHEDULER + "\"}");
            }
        }
    }

    void verifyAll() throws IOException {
        for (Item item : items) {
            verify(cluster.leader(), item);
        }
    }

    private void verify(String member, Item item) throws IOException {
        String stored =
                cluster.http(member, "GET", API + item.readPath(), "").replaceAll("\\s", "");
        if (!item.register().accepts(value -> stored.contains(item.marker().apply(value)))) {
            violations.add(
                    "%s on %s lacks change %s: %s"
                            .formatted(item.readPath(), member, item.register(), stored));
        }
    }

    long acknowledged() {
        return acknowledged;
    }
}
