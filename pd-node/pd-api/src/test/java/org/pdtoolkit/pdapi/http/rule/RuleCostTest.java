package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.join;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.labelRule;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.range;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.rule;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;

/**
 * Checks that rule changes scale. Cost is measured in allocated bytes, which do not depend on
 * machine speed.
 */
class RuleCostTest {
    private static final int FEW = 100;
    private static final int MANY = 1_000;
    private static final int FAR = 1_000_000;

    enum Load {
        DISJOINT_RULES,
        NESTED_RULES,
        STAGGERED_RULES,
        IDENTICAL_RULES,
        BUNDLES,
        DISJOINT_LABELS,
        NESTED_LABELS,
        STAGGERED_LABELS,
        IDENTICAL_LABELS,
        AFFINITY_GROUPS;

        private String keys(int i) {
            return switch (this) {
                case NESTED_RULES, NESTED_LABELS -> range(FAR - i, FAR + i + 1);
                case STAGGERED_RULES, STAGGERED_LABELS -> range(i, FAR + i);
                case IDENTICAL_RULES, IDENTICAL_LABELS -> range(1, 2);
                default -> range(i, i + 1);
            };
        }

        private String bundle(int i) {
            return "{'group_id':'b%d','group_override':true,'rules':[{%s,%s}]}"
                    .formatted(i, "'id':'r','role':'leader','count':1", keys(i));
        }

        void add(RuleFixture pd, int from, int until) {
            if (this == BUNDLES) {
                String path = "v1/config/placement-rule?partial=true";
                pd.call("POST", path, "[" + join(from, until, this::bundle) + "]");
            } else if (this == AFFINITY_GROUPS) {
                // Bypass JSON here: the group ids would be JSON field names, and Jackson's cache of
                // field names would distort the measured allocation.
                Map<String, List<KeySpan>> groups = new TreeMap<>();
                for (int i = from; i < until; i++) {
                    groups.put("a" + i, List.of(RuleFixture.span(i, i + 1)));
                }
                AffinityRequests requests = new AffinityRequests(pd.store, () -> RuleFixture.NOW);
                requests.create(groups, false).join();
            } else if (name().endsWith("RULES")) {
                IntFunction<String> rule = i -> rule("r" + i, keys(i), "");
                pd.call("POST", RuleFixture.RULES, "[" + join(from, until, rule) + "]");
            } else {
                String sets = join(from, until, i -> labelRule("l" + i, keys(i)));
                pd.call("PATCH", RuleFixture.LABELS, "{'sets':[" + sets + "]}");
            }
        }
    }

    private static long allocated(Runnable task) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        task.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /**
     * Returns the cost per item of one large request, and the cost of adding one more item
     * afterwards.
     */
    private static long[] costs(Load load, int count) {
        RuleFixture pd = new RuleFixture();
        long all = allocated(() -> load.add(pd, 0, count));
        // Take the minimum of three runs, because the JVM occasionally allocates on this thread,
        // for example when it links a call site.
        long oneMore = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            int next = count + i;
            oneMore = Math.min(oneMore, allocated(() -> addOne(pd, load, next)));
        }
        return new long[] {all / count, oneMore};
    }

    /** Adds one rule or group, and runs the region patrol work that the change triggers. */
    private static void addOne(RuleFixture pd, Load load, int number) {
        RuleSet rules = pd.cluster.rules();
        RegionLabels labels = pd.cluster.labels();
        load.add(pd, number, number + 1);
        pd.cluster.rules().changedSince(rules);
        pd.cluster.labels().changedSince(labels);
    }

    @ParameterizedTest
    @EnumSource
    void tenTimesTheItemsCostLittleMoreForEach(Load load) {
        // Warm up, so that class loading is not measured.
        costs(load, FEW);
        long[] few = costs(load, FEW);
        long[] many = costs(load, MANY);
        assertTrue(many[0] < 1.5 * few[0], "in a batch: " + few[0] + ", then " + many[0]);
        assertTrue(many[1] < 1.5 * few[1], "one more: " + few[1] + ", then " + many[1]);
    }

    @Test
    void aSettingDoesNotReadTheRulesAgain() {
        RuleFixture pd = new RuleFixture();
        Load.DISJOINT_RULES.add(pd, 0, FEW);
        Rule before = pd.cluster.rules().get("g", "r7");
        pd.store.with(KeyPath.CONFIG, Bytes.utf8("{\"schedule\":{\"leader-schedule-limit\":9}}"));
        assertSame(before, pd.cluster.rules().get("g", "r7"));
    }

    @Test
    void changingTheCountOfTheDefaultRuleDoesNotVisitTheOthers() {
        long few = costOfDefaultRule(FEW);
        long many = costOfDefaultRule(5 * MANY);
        assertTrue(many < 1.5 * few, few + ", then " + many);
    }

    private static long costOfDefaultRule(int others) {
        RuleFixture pd = new RuleFixture();
        Load.DISJOINT_RULES.add(pd, 0, others);
        long least = Long.MAX_VALUE;
        for (int count = 4; count < 8; count++) {
            String rule = "{'group_id':'pd','id':'default','role':'voter','count':" + count + "}";
            least = Math.min(least, allocated(() -> pd.call("POST", "v1/config/rule", rule)));
        }
        return least;
    }
}
