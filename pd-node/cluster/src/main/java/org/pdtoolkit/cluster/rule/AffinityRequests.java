package org.pdtoolkit.cluster.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.RuleLimits;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.GroupErrors;

/**
 * Reads and changes affinity groups. Each change is atomic, and fails with an {@link ApiException}
 * if the request is invalid.
 *
 * <p>Source: PD's {@code pkg/schedule/affinity/txn.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class AffinityRequests {
    private static final Pattern ID = Pattern.compile("[-A-Za-z0-9_]{1,64}");
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final Comparator<KeySpan> BY_KEYS =
            Comparator.comparing(KeySpan::start).thenComparing(KeySpan::end);

    private final PdScheduling cluster;
    private final LongSupplier unixMillis;

    public AffinityRequests(PdScheduling cluster, LongSupplier unixMillis) {
        this.cluster = cluster;
        this.unixMillis = unixMillis;
    }

    public CompletableFuture<List<AffinityGroups.View>> all() {
        return cluster.query(state -> state.cluster().affinity().all());
    }

    /** Returns the groups with the given ids. Unknown ids are skipped. */
    public CompletableFuture<List<AffinityGroups.View>> find(Collection<String> ids) {
        return cluster.query(state ->
                ids.stream()
                        .map(state.cluster().affinity()::get)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /**
     * Creates groups.
     *
     * @param groups the key ranges by group id
     * @param skipExisting whether existing groups are left unchanged instead of failing the request
     */
    public CompletableFuture<Void> create(Map<String, List<KeySpan>> groups, boolean skipExisting) {
        return cluster.change(state -> planCreate(state, groups, skipExisting));
    }

    /**
     * Deletes groups. Their regions are not moved.
     *
     * @param force whether to delete groups that still have key ranges, and to ignore unknown ids
     */
    public CompletableFuture<Void> delete(List<String> ids, boolean force) {
        return cluster.change(state -> planDelete(state, ids, force));
    }

    /** Adds and removes key ranges by group id. A removed range must equal an existing range. */
    public CompletableFuture<Void> modifyRanges(
            Map<String, List<KeySpan>> add, Map<String, List<KeySpan>> remove) {
        return cluster.change(state -> planModify(state, add, remove));
    }

    /** Sets the leader store and the voter stores of a group, and returns the updated group. */
    public CompletableFuture<AffinityGroups.View> place(String id, long leader, List<Long> voters) {
        return cluster.change(state -> planPlace(state, id, leader, voters));
    }

    /**
     * Validates an affinity group id.
     *
     * @throws ApiException if the id is invalid
     */
    public static void checkId(String id) {
        if (!ID.matcher(id).matches()) {
            throw new ApiException(GroupErrors.AFFINITY_ID, id);
        }
    }

    private static ApiException invalidContent(String text) {
        return new ApiException(GroupErrors.AFFINITY_CONTENT, text);
    }

    private static void requireKnown(Cluster cluster, String id) {
        if (cluster.affinity().get(id) == null) {
            throw new ApiException(GroupErrors.AFFINITY_UNKNOWN, id);
        }
    }

    private static void checkSpans(Collection<KeySpan> spans) {
        for (KeySpan span : spans) {
            if (span.start().isEmpty() != span.end().isEmpty()) {
                throw invalidContent(
                        "key range must have both start_key and end_key, or both empty for entire"
                                + " key space");
            }
            if (!span.start().isEmpty() && span.start().compareTo(span.end()) >= 0) {
                throw invalidContent("start_key must be less than end_key");
            }
        }
    }

    private static List<KeySpan> spans(Cluster cluster, String id) {
        LabelRule rule = cluster.labels().get(AffinityGroups.ruleId(id));
        return rule == null ? List.of() : rule.spans();
    }

    /**
     * Checks that no two key ranges overlap, within or between affinity groups, once the groups in
     * {@code changed} have their new ranges.
     */
    private static void requireNoOverlap(Cluster cluster, Map<String, List<KeySpan>> changed) {
        record Owned(String group, KeySpan span) {}
        List<Owned> all = new ArrayList<>();
        changed.forEach((id, spans) -> spans.forEach(span -> all.add(new Owned(id, span))));
        List<KeySpan> wanted = all.stream().map(Owned::span).toList();
        for (RegionLabels.Range range : cluster.labels().affinityRanges(wanted)) {
            String id = cluster.affinity().owner(range.rule());
            if (id != null && !changed.containsKey(id)) {
                all.add(new Owned(id, range.span()));
            }
        }
        all.sort(Comparator.comparing(owned -> owned.span().start()));
        for (int i = 1; i < all.size(); i++) {
            Owned one = all.get(i - 1);
            Owned next = all.get(i);
            if (one.span().overlaps(next.span())) {
                throw invalidContent(
                        one.group().equals(next.group())
                                ? "key ranges overlap within group " + one.group()
                                : "key range overlaps between groups: %s and %s"
                                        .formatted(one.group(), next.group()));
            }
        }
    }

    /**
     * Writes the label rules that hold the groups' key ranges. The rule of a group without ranges
     * is deleted.
     */
    private static Change<Void> writeSpans(
            Cluster cluster, Map<String, List<KeySpan>> groups, Change.Writes writes) {
        List<String> deleted = new ArrayList<>();
        List<LabelRule> set = new ArrayList<>();
        groups.forEach((id, spans) -> {
            String ruleId = AffinityGroups.ruleId(id);
            if (spans.isEmpty()) {
                deleted.add(ruleId);
            } else {
                LabelRule.Label label = LabelRule.Label.of(AffinityGroups.LABEL, id);
                set.add(new LabelRule(ruleId, 0, List.of(label), spans));
            }
        });
        try {
            return LabelRecords.write(cluster, deleted, set, writes).returning(null);
        } catch (RuleRefused e) {
            throw invalidContent(e.getMessage());
        }
    }

    private Change<Void> planCreate(
            Scheduling state, Map<String, List<KeySpan>> groups, boolean skipExisting) {
        Cluster cluster = state.cluster();
        Map<String, List<KeySpan>> created = new TreeMap<>();
        Change.Writes writes = new Change.Writes();
        groups.forEach((id, spans) -> {
            checkId(id);
            if (cluster.affinity().get(id) != null) {
                if (!skipExisting) {
                    throw new ApiException(GroupErrors.AFFINITY_EXISTS, id);
                }
                return;
            }
            if (spans.isEmpty()) {
                throw invalidContent("no key ranges provided for group " + id);
            }
            checkSpans(spans);
            created.put(id, spans);
            long seconds = unixMillis.getAsLong() / MILLIS_PER_SECOND;
            AffinityRecords.write(List.of(new AffinityGroup(id, seconds, 0, List.of())), writes);
        });
        requireNoOverlap(cluster, created);
        int before = cluster.affinity().size();
        if (!created.isEmpty() && before + created.size() > RuleLimits.RULES_MAX) {
            throw invalidContent(
                    "the number of affinity groups is %d, expected at most %d"
                            .formatted(before + created.size(), RuleLimits.RULES_MAX));
        }
        return writeSpans(cluster, created, writes);
    }

    private static Change<Void> planDelete(Scheduling state, List<String> ids, boolean force) {
        ids.forEach(AffinityRequests::checkId);
        Change.Writes writes = new Change.Writes();
        for (String id : ids) {
            if (!force && !spans(state.cluster(), id).isEmpty()) {
                throw invalidContent(
                        "affinity group " + id + " has key ranges, use force=true to delete");
            }
        }
        Map<String, List<KeySpan>> emptied = new TreeMap<>();
        for (String id : ids) {
            if (!force && !state.cluster().failures().isInvalid(AffinityRecords.path(id))) {
                requireKnown(state.cluster(), id);
            }
            writes.delete(AffinityRecords.path(id));
            emptied.put(id, List.of());
        }
        return writeSpans(state.cluster(), emptied, writes);
    }

    private static Change<Void> planModify(
            Scheduling state, Map<String, List<KeySpan>> add, Map<String, List<KeySpan>> remove) {
        Cluster cluster = state.cluster();
        Map<String, List<KeySpan>> changed = new TreeMap<>();
        add.forEach((id, spans) -> {
            checkChange(cluster, id, spans);
            List<KeySpan> all = new ArrayList<>(spans(cluster, id));
            all.addAll(spans);
            changed.put(id, all);
        });
        requireNoOverlap(cluster, changed);
        remove.forEach((id, spans) -> {
            checkChange(cluster, id, spans);
            Set<KeySpan> removed = new TreeSet<>(BY_KEYS);
            removed.addAll(spans);
            if (removed.size() < spans.size()) {
                throw new ApiException(GroupErrors.AFFINITY_EXISTS, id);
            }
            List<KeySpan> left = new ArrayList<>();
            for (KeySpan span : spans(cluster, id)) {
                if (!removed.remove(span)) {
                    left.add(span);
                }
            }
            if (!removed.isEmpty()) {
                throw new ApiException(GroupErrors.AFFINITY_UNKNOWN, id);
            }
            changed.put(id, left);
        });
        return writeSpans(cluster, changed, new Change.Writes());
    }

    private static void checkChange(Cluster cluster, String id, List<KeySpan> spans) {
        checkId(id);
        requireKnown(cluster, id);
        if (spans.isEmpty()) {
            throw invalidContent("no key ranges provided");
        }
        checkSpans(spans);
    }

    private static Change<AffinityGroups.View> planPlace(
            Scheduling state, String id, long leader, List<Long> voters) {
        checkId(id);
        if (leader == 0 || voters.isEmpty()) {
            throw invalidContent("leader_store_id and voter_store_ids are required");
        }
        if (new HashSet<>(voters).size() < voters.size()) {
            throw invalidContent("duplicate voter store ID");
        }
        if (!voters.contains(leader)) {
            throw invalidContent("leader must be in voter stores");
        }
        Cluster cluster = state.cluster();
        for (long store : voters) {
            if (cluster.stores().get(store) == null) {
                throw invalidContent(
                        "store %s does not exist".formatted(Long.toUnsignedString(store)));
            }
        }
        AffinityGroups.View view = cluster.affinity().get(id);
        AffinityGroup placed =
                new AffinityGroup(
                        id, view == null ? 0 : view.group().createdSeconds(), leader, voters);
        cluster.affinity()
                .unavailableStores(placed)
                .forEach((store, reason) -> {
                    throw invalidContent(
                            "store %s is %s".formatted(Long.toUnsignedString(store), text(reason)));
                });
        requireKnown(cluster, id);
        return AffinityRecords.write(List.of(placed), new Change.Writes())
                .then(after -> {
                    after.cluster().affinity().markAvailable(id);
                    return after.cluster().affinity().get(id);
                });
    }

    private static String text(Reason reason) {
        return switch (reason) {
            case STORE_REMOVED -> "removed";
            case STORE_REMOVING -> "removing";
            case STORE_DOWN -> "down";
            case STORE_MAINTENANCE -> "in-maintenance";
            case STORE_DISCONNECTED -> "disconnected";
            case STORE_LOW_SPACE -> "low-space";
            case STORE_BUSY -> "busy";
            default -> "leader-evicted";
        };
    }
}
