package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.operator.Finding.Cause;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.MissingPeer;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.units.GoDuration;

/**
 * Explains why no store takes a peer that a region needs. Reduces the reasons for skipping each
 * store to their causes, such as too few stores or full disks.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class TargetDiagnosis {
    /** A store limit below this many peers per minute counts as blocking. */
    private static final double RATE_MIN = 1;

    private static final long SUGGESTED_RATE_MIN = 15;

    private final Cluster cluster;
    private final ReasonText texts;
    private final Region region;
    private final MissingPeer peer;
    private final Rule rule;
    private final boolean ruled;

    TargetDiagnosis(Scheduling state, Region region, MissingPeer peer) {
        this.region = region;
        this.peer = peer;
        cluster = state.cluster();
        texts = new ReasonText(state);
        rule = peer.rule();
        ruled = cluster.rulesEnabled();
    }

    /** Returns the causes, or an empty list if the peer can be added now. */
    List<Finding> findings() {
        if (peer.target() != null) {
            return removalThrottled()
                    ? List.of(
                            throttled(Reason.STORE_REMOVE_PEER_THROTTLED, List.of(peer.replaces())))
                    : List.of();
        }
        Map<Reason, List<Long>> candidates = new EnumMap<>(Reason.class);
        peer.skipped()
                .forEach((id, reason) -> {
                    boolean free = region.peerOn(id) == null;
                    if (free
                            && matches(cluster.stores().get(id))
                            && reason.temporary() == peer.temporary()) {
                        candidates.computeIfAbsent(reason, r -> new ArrayList<>()).add(id);
                    }
                });
        if (candidates.isEmpty()) {
            return List.of(isCrowded() ? crowded() : tooFewStores());
        }
        List<Finding> found = new ArrayList<>();
        candidates.forEach((reason, stores) -> found.add(rejected(reason, stores)));
        if (peer.waitMillis() > 0 || found.stream().anyMatch(TargetDiagnosis::passesSoon)) {
            // No obstacle needs an administrator if another store takes the peer in the end.
            found.replaceAll(finding -> finding.withStep(finding.nextStep(), false));
        }
        if (peer.waitMillis() > 0) {
            found.add(preference());
        }
        return found;
    }

    private static boolean passesSoon(Finding finding) {
        return finding.cause() == Cause.TARGET_UNHEARD
                || (finding.cause() == Cause.STORE_LIMIT && !finding.blocking());
    }

    /** Names the wait for a better store than one that could take the peer now, and its end. */
    private Finding preference() {
        String left = GoDuration.formatCompact((peer.waitMillis() + 999) / 1_000 * 1_000);
        if (peer.skipped().containsValue(Reason.STORE_SCORE_DISALLOWED)) {
            return finding(
                            Cause.PREFERRED_STORE,
                            "the peer waits for a much emptier store, so that it is not copied"
                                    + " twice; in %s at the latest, any store takes it",
                            left)
                    .withStep("wait, or raise the emptier store's add-peer limit", false);
        }
        return finding(
                        Cause.PREFERRED_STORE,
                        "the peer waits for a store in a better location; in %s at the"
                                + " latest, a store in a worse one takes it",
                        left)
                .withStep("wait, or lower " + texts.setting(Setting.MAX_STORE_DOWN_TIME), false);
    }

    private boolean removalThrottled() {
        return peer.replaces() != 0
                && !cluster.limits()
                        .allows(
                                peer.replaces(),
                                StoreLimits.Change.REMOVE_PEER,
                                StoreLimits.REGION_COST,
                                Priority.HIGH);
    }

    private boolean matches(Store store) {
        return store != null && store.up() && rule.allows(store);
    }

    /** Returns whether the peer is to leave only because it shares a location with another. */
    private boolean isCrowded() {
        Store store = cluster.stores().get(peer.replaces());
        return store != null
                && store.up()
                && cluster.assess(store).connected()
                && rule.isolates()
                && Replicas.fit(cluster, region).rules().stream()
                        .anyMatch(served ->
                                served.stores().contains(store)
                                        && !served.isolated().contains(store));
    }

    private Finding crowded() {
        return finding(
                        Cause.ISOLATION,
                        "two replicas are in one %s, against the isolation-level of %s",
                        rule.isolationLevel(),
                        policy())
                .blocks(
                        step(
                                "add a store in an unused "
                                        + rule.isolationLevel()
                                        + RuleOwner.alternative(rule)));
    }

    private Finding tooFewStores() {
        long matching = cluster.stores().all().stream().filter(this::matches).count();
        String left = matching == 1 ? "1 store is" : matching + " stores are";
        if (matching >= rule.count()) {
            int wanted =
                    Replicas.fit(cluster, region).rules().stream()
                            .mapToInt(served -> served.rule().count())
                            .sum();
            return finding(
                            Cause.TOO_FEW_STORES,
                            "too few stores: the placement rules need %d replicas, and every store"
                                    + " that %s allows already has one",
                            wanted,
                            policy())
                    .blocks(step("add a store" + RuleOwner.alternative(rule)));
        }
        String replicas = rule.count() == 1 ? "1 replica" : rule.count() + " replicas";
        if (ruled && !rule.constraints().isEmpty()) {
            String labels =
                    rule.constraints().stream()
                            .map(TargetDiagnosis::text)
                            .collect(Collectors.joining(" and "));
            return finding(
                            Cause.NO_MATCHING_STORE,
                            "too few stores with matching labels: %s needs %s on stores with %s,"
                                    + " and %s available",
                            policy(),
                            replicas,
                            labels,
                            left)
                    .blocks(
                            step(
                                    "add or label such a store, or "
                                            + RuleOwner.remedy(rule, "change the rule")));
        }
        return finding(
                        Cause.TOO_FEW_STORES,
                        "too few stores: %s needs %s, and %s available",
                        policy(),
                        replicas,
                        left)
                .blocks(step("add a store, or " + RuleOwner.remedy(rule, fewerReplicas())));
    }

    /** max-replicas changes only the default rule. */
    private String fewerReplicas() {
        return !ruled || rule.key().equals(RuleSet.DEFAULT_RULE)
                ? "lower the replica count"
                : "lower the replica count in that rule";
    }

    private static String text(LabelConstraint constraint) {
        String values = String.join(",", constraint.values());
        return constraint.key()
                + " "
                + constraint.op().text()
                + (values.isEmpty() ? "" : " [" + values + "]");
    }

    private Finding rejected(Reason reason, List<Long> ids) {
        String stores = ReasonText.stores(ids);
        String why = stores + " cannot take the peer: " + texts.of(reason, "", ids.get(0));
        return switch (reason) {
            case STORE_NOT_MATCH_ISOLATION ->
                    finding(
                                    Cause.ISOLATION,
                                    "%s cannot take the peer: isolation-level (%s) of %s forbids"
                                            + " two replicas in one %2$s",
                                    stores,
                                    rule.isolationLevel(),
                                    ruled ? policy() : "the replication settings")
                            .blocks(
                                    step(
                                            "add a store in an unused "
                                                    + rule.isolationLevel()
                                                    + RuleOwner.alternative(rule)));
            case STORE_LOW_SPACE ->
                    finding(Cause.LOW_SPACE, "%s", why)
                            .blocks(step("free disk space on " + stores + ", or add a store"));
            case STORE_DOWN, STORE_DISCONNECTED ->
                    finding(Cause.TARGET_DOWN, "%s", why).blocks(step("start " + stores));
            case STORE_UNHEARD ->
                    finding(Cause.TARGET_UNHEARD, "%s", why)
                            .withStep("wait for the store's first heartbeat", false);
            case STORE_COPY_STALLED ->
                    finding(Cause.TARGET_BUSY, "%s", why)
                            .withStep("check the snapshot errors in the log of " + stores, false);
            case STORE_MAINTENANCE ->
                    finding(Cause.MAINTENANCE, "%s", why)
                            .withStep(
                                    "wait until the maintenance has ended, or end it:"
                                            + " pdctl store maintenance end "
                                            + Long.toUnsignedString(ids.get(0)),
                                    false);
            case STORE_NOT_MATCH_RULE ->
                    finding(
                                    Cause.RESERVED_STORE,
                                    "%s cannot take the peer: reserved by the label specialUse",
                                    stores)
                            .blocks(step("remove the label, or add a store"));
            case STORE_ADD_PEER_THROTTLED -> throttled(reason, ids);
            default -> finding(Cause.TARGET_BUSY, "%s", why);
        };
    }

    /** Reports the store with the highest limit, because that store takes the next peer first. */
    private Finding throttled(Reason reason, List<Long> ids) {
        boolean adding = reason == Reason.STORE_ADD_PEER_THROTTLED;
        StoreLimits.Change change =
                adding ? StoreLimits.Change.ADD_PEER : StoreLimits.Change.REMOVE_PEER;
        long id = ids.get(0);
        for (long other : ids) {
            id =
                    cluster.limits().rate(other, change) > cluster.limits().rate(id, change)
                            ? other
                            : id;
        }
        double rate = cluster.limits().rate(id, change);
        String name = Long.toUnsignedString(id);
        long higher = Math.max(SUGGESTED_RATE_MIN, Math.round(2 * rate));
        String type = adding ? " add-peer" : " remove-peer";
        return finding(Cause.STORE_LIMIT, "store %s: %s", name, texts.of(reason, "", id))
                .onStore(id)
                .withStep("pdctl store limit " + name + " " + higher + type, rate < RATE_MIN);
    }

    private String policy() {
        return ruled ? "placement rule " + rule.groupId() + "/" + rule.id() : "max-replicas";
    }

    /** Adds the alternative of keeping the store, if the peer is leaving an Offline store. */
    private String step(String step) {
        StoreAssessment old = cluster.assess(peer.replaces());
        return old.is(State.LEAVING) && !old.absent()
                ? step
                        + "; to keep the store: pdctl store cancel-delete "
                        + Long.toUnsignedString(old.id())
                : step;
    }

    private static Finding finding(Cause cause, String format, Object... values) {
        return Finding.of(
                RepairDiagnosis.SOURCE, cause, String.format(Locale.ROOT, format, values));
    }
}
