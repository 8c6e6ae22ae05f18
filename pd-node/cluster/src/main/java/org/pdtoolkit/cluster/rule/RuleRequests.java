package org.pdtoolkit.cluster.rule;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Reads and changes placement rules. Each change is atomic. Every method fails if placement rules
 * are disabled, and a change fails with {@link RuleRefused} if a rule or the resulting rule set is
 * invalid.
 *
 * <p>Source: {@code RuleManager} in PD's {@code pkg/schedule/placement/rule_manager.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class RuleRequests {
    private final PdScheduling cluster;
    private final LongSupplier unixMillis;

    /** A rule group together with all of its rules. */
    public record Bundle(RuleGroup group, List<RuleInput> rules) {}

    /** One step of a {@link #batch}. */
    public sealed interface Operation {}

    /** Adds or replaces a rule. */
    public record Add(RuleInput rule) implements Operation {}

    /** Deletes a rule or, if {@code byPrefix} is set, all rules whose ids start with {@code id}. */
    public record Delete(String groupId, String id, boolean byPrefix) implements Operation {}

    public RuleRequests(PdScheduling cluster, LongSupplier unixMillis) {
        this.cluster = cluster;
        this.unixMillis = unixMillis;
    }

    /** Returns an immutable snapshot of all rules. */
    public CompletableFuture<RuleSet> rules() {
        return cluster.query(state -> enabled(state).rules());
    }

    /** Returns the rules that apply to a region. */
    public CompletableFuture<List<Rule>> rulesOf(long regionId) {
        return cluster.query(state -> enabled(state).rules().of(region(state, regionId)));
    }

    /** Returns how the peers of a region fit its rules. */
    public CompletableFuture<RegionFit> fit(long regionId) {
        return cluster.query(state -> Replicas.fit(enabled(state), region(state, regionId)));
    }

    /**
     * Adds or replaces rules. If the default rule is among them, {@code max-replicas} is set to its
     * count.
     */
    public CompletableFuture<ChangeSummary.Source> set(List<RuleInput> rules) {
        return cluster.change(state -> planSet(enabled(state), rules));
    }

    private Change<ChangeSummary.Source> planSet(Cluster current, List<RuleInput> inputs) {
        List<Rule> rules = validate(current, inputs, "");
        long before = current.settings().count(Setting.MAX_REPLICAS);
        long after = before;
        for (Rule rule : rules) {
            after = rule.key().equals(RuleSet.DEFAULT_RULE) ? rule.count() : after;
        }
        Change.Writes writes = new Change.Writes();
        if (after != before) {
            ConfigDocument config = ConfigDocument.of(cluster.records());
            writes.put(KeyPath.CONFIG, config.with(ReplicationRows.MAX_REPLICAS, after).encode());
        }
        RuleChange change = RuleRecords.change(current);
        rules.forEach(change::set);
        try {
            return plan(current, change, writes);
        } catch (RuleRefused refused) {
            // PD first changes max-replicas, and blames the request if that is not possible.
            if (refused.kind() == RuleRefused.Kind.LIST
                    && after != before
                    && !followsSettings(current)) {
                throw new RuleRefused(RuleRefused.Kind.CONTENT, refused.getMessage());
            }
            throw refused;
        }
    }

    private static boolean followsSettings(Cluster current) {
        Rule expected = RuleSet.defaultRule(current.settings());
        Rule rule = current.rules().get(expected.groupId(), expected.id());
        return rule != null && rule.span().equals(KeySpan.ALL) && hasReplicasOf(rule, expected);
    }

    /** Returns whether two rules agree in all that the replication settings determine. */
    public static boolean hasReplicasOf(Rule rule, Rule other) {
        return rule.count() == other.count()
                && rule.locationLabels().equals(other.locationLabels())
                && rule.isolationLevel().equals(other.isolationLevel());
    }

    /** Applies the operations in order. */
    public CompletableFuture<ChangeSummary.Source> batch(List<Operation> operations) {
        return edit((current, change) -> operations.forEach(one -> apply(current, change, one)));
    }

    private static void apply(Cluster current, RuleChange change, Operation operation) {
        if (operation instanceof Add add) {
            change.set(add.rule().check("", current.settings(), current.stores()));
        } else if (operation instanceof Delete delete) {
            if (delete.byPrefix()) {
                change.deletePrefix(delete.groupId(), delete.id());
            } else {
                change.delete(delete.groupId(), delete.id());
            }
        }
    }

    public CompletableFuture<ChangeSummary.Source> delete(String groupId, String id) {
        return edit((current, change) -> change.delete(groupId, id));
    }

    public CompletableFuture<ChangeSummary.Source> setGroup(RuleGroup group) {
        return edit((current, change) -> change.setGroup(group));
    }

    /** Deletes the settings of a group but keeps its rules. */
    public CompletableFuture<ChangeSummary.Source> deleteGroup(String id) {
        return edit((current, change) -> change.deleteGroup(id));
    }

    /**
     * Replaces groups together with all of their rules.
     *
     * @param replaceAll whether all other groups and their rules are deleted
     */
    public CompletableFuture<ChangeSummary.Source> setBundles(
            List<Bundle> bundles, boolean replaceAll) {
        return edit((current, change) -> {
            if (replaceAll) {
                change.deleteBundles(id -> true);
            }
            for (Bundle bundle : bundles) {
                RuleGroup group = bundle.group();
                change.setBundle(group, validate(current, bundle.rules(), group.id()));
            }
        });
    }

    /** Deletes a group and its rules. */
    public CompletableFuture<ChangeSummary.Source> deleteBundle(String groupId) {
        return edit((current, change) -> change.deleteBundle(groupId));
    }

    /**
     * Deletes the groups whose ids match a pattern, and their rules.
     *
     * @param pattern tests a group id; it runs on the "regions" thread, so its cost must be bounded
     */
    public CompletableFuture<ChangeSummary.Source> deleteBundles(Predicate<String> pattern) {
        return edit((current, change) -> change.deleteBundles(pattern));
    }

    private CompletableFuture<ChangeSummary.Source> edit(BiConsumer<Cluster, RuleChange> edit) {
        return cluster.change(state -> {
            Cluster current = enabled(state);
            RuleChange change = RuleRecords.change(current);
            edit.accept(current, change);
            return plan(current, change, new Change.Writes());
        });
    }

    private Change<ChangeSummary.Source> plan(
            Cluster current, RuleChange change, Change.Writes writes) {
        RuleSet before = current.rules();
        RuleSet after = change.build(unixMillis.getAsLong() / 1_000);
        RuleRecords.write(after, cluster.records(), writes);
        boolean repairs =
                !current.failures().invalidRecords().isEmpty()
                        && !writes.returning(null).writes().isEmpty();
        return writes.returning(() -> RuleSummary.of(before, after, repairs));
    }

    private static List<Rule> validate(Cluster current, List<RuleInput> inputs, String groupId) {
        return inputs.stream()
                .map(input -> input.check(groupId, current.settings(), current.stores()))
                .toList();
    }

    /** Returns the cluster state, or throws if placement rules are disabled. */
    private static Cluster enabled(Scheduling state) {
        if (!state.cluster().settings().enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            throw new ApiException(RequestErrors.RULES_DISABLED);
        }
        return state.cluster();
    }

    private static Region region(Scheduling state, long id) {
        Region region = state.cluster().regions().get(id);
        if (region == null) {
            throw new ApiException(RequestErrors.REGION_NOT_THERE, Long.toUnsignedString(id));
        }
        return region;
    }
}
