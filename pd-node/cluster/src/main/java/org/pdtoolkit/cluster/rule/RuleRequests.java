package org.pdtoolkit.cluster.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.wire.JsonTree;

/**
 * Changes placement rules as clients ask for it, all at once or not at all. Bodies are in the form
 * of {@link JsonTree}. Every method decides for {@link PdScheduling#change} and throws {@link
 * RuleRefused} if the rules are wrong, by themselves or together.
 *
 * <p>Source: {@code RuleManager} in PD's {@code pkg/schedule/placement/rule_manager.go}.
 *
 * <p>Thread: "regions".
 */
public final class RuleRequests {
    private final PdScheduling cluster;
    private final LongSupplier unixMillis;

    public RuleRequests(PdScheduling cluster, LongSupplier unixMillis) {
        this.cluster = cluster;
        this.unixMillis = unixMillis;
    }

    /** Makes any change of the set. */
    public Change<Void> change(Scheduling state, Consumer<RuleChange> edit) {
        return change(state, edit, new Change.Writes());
    }

    private Change<Void> change(Scheduling state, Consumer<RuleChange> edit, Change.Writes writes) {
        RuleChange change = RuleRecords.change(state.cluster());
        edit.accept(change);
        RuleSet changed = change.done(unixMillis.getAsLong() / 1_000);
        RuleRecords.write(changed, cluster.records(), writes);
        return writes.answer(null);
    }

    private static Rule checked(Map<?, ?> json, String group, Cluster cluster) {
        return RuleForm.input(json).check(group, cluster.settings(), cluster.stores());
    }

    /**
     * Adds rules or changes them. When the standard rule is among them, max-replicas follows its
     * count.
     */
    public Change<Void> set(Scheduling state, List<Map<?, ?>> rules) {
        Change.Writes writes = new Change.Writes();
        List<Rule> checked = new ArrayList<>();
        long replicas = state.cluster().settings().count(Setting.MAX_REPLICAS);
        long wanted = replicas;
        for (Map<?, ?> json : rules) {
            Rule rule = checked(json, "", state.cluster());
            checked.add(rule);
            wanted = rule.key().equals(RuleSet.STANDARD_RULE) ? rule.count() : wanted;
        }
        if (wanted != replicas) {
            ConfigDocument config = ConfigDocument.of(cluster.records());
            writes.put(Records.CONFIG, config.with(ReplicationRows.MAX_REPLICAS, wanted).encode());
        }
        return change(state, change -> checked.forEach(change::set), writes);
    }

    /** Rules with {@code action} add or del; any other action does nothing. */
    public Change<Void> batch(Scheduling state, List<Map<?, ?>> operations) {
        List<Consumer<RuleChange>> edits = new ArrayList<>();
        for (Map<?, ?> operation : operations) {
            if ("add".equals(operation.get("action"))) {
                Rule rule = checked(operation, "", state.cluster());
                edits.add(change -> change.set(rule));
            } else if ("del".equals(operation.get("action"))) {
                String group = StoredJson.string(operation, "group_id");
                String id = StoredJson.string(operation, "id");
                boolean prefix = Boolean.TRUE.equals(operation.get("delete_by_id_prefix"));
                edits.add(
                        change -> {
                            if (prefix) {
                                change.deletePrefix(group, id);
                            } else {
                                change.delete(group, id);
                            }
                        });
            }
        }
        return change(state, change -> edits.forEach(edit -> edit.accept(change)));
    }

    /**
     * Puts groups with all their rules in the place of what these groups had.
     *
     * @param only whether all other groups go
     */
    public Change<Void> setBundles(Scheduling state, List<Map<?, ?>> bundles, boolean only) {
        List<Consumer<RuleChange>> edits = new ArrayList<>();
        for (Map<?, ?> bundle : bundles) {
            RuleGroup group = bundleGroup(bundle);
            List<Rule> rules = new ArrayList<>();
            if (bundle.get("rules") instanceof List<?> list) {
                for (Object rule : list) {
                    rules.add(checked((Map<?, ?>) rule, group.id(), state.cluster()));
                }
            }
            edits.add(change -> change.setBundle(group, rules));
        }
        return change(
                state,
                change -> {
                    if (only) {
                        change.deleteBundles(id -> true);
                    }
                    edits.forEach(edit -> edit.accept(change));
                });
    }

    private static RuleGroup bundleGroup(Map<?, ?> bundle) {
        return new RuleGroup(
                StoredJson.string(bundle, "group_id"),
                StoredJson.integer(bundle, "group_index"),
                StoredJson.flag(bundle, "group_override"));
    }
}
