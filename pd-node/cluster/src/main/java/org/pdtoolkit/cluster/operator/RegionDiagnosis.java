package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.MissingPeer;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelPurpose;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Runs the checkers on one region without starting an operator, and says what comes of it.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class RegionDiagnosis {
    private final Scheduling state;
    private final Region region;
    private final RepairDiagnosis repair;
    private final Operator running;
    private final Set<Finding> findings = new LinkedHashSet<>();
    private final boolean lacksQuorum;
    private boolean blocked;
    private boolean hasWork;

    RegionDiagnosis(Scheduling state, Region region) {
        this.state = state;
        this.region = region;
        repair = new RepairDiagnosis(state);
        running = state.operators().get(region.id());
        Set<Long> lost = repair.lostVoters(region);
        lacksQuorum = !lost.isEmpty();
        if (lacksQuorum) {
            findings.add(RepairDiagnosis.noQuorum(lost));
        }
        findings.addAll(repair.halts());
        findings.addAll(new MaintenanceDiagnosis(state).ofRegion(region));
        if (running != null) {
            findings.add(Finding.remark("operators", "running: " + summary(running), 0));
            if (!running.layoutChange().allowed()) {
                findings.add(Finding.remark("operators", running.layoutChange().warning(), 0));
            }
        }
        // Without a quorum, the checkers would judge a heartbeat from before the failure.
        if (!lacksQuorum) {
            findings.addAll(repair.silentPeers(region));
            findings.addAll(repair.keptPeers(region));
            if (state.cluster().regions().reported(region)) {
                findings.addAll(repair.downOnRunningStores(region));
                runCheckers();
            } else {
                findings.add(notReported());
            }
        }
    }

    List<Finding> findings() {
        return List.copyOf(findings);
    }

    /** Returns the state of the repair, for a region that needs one. */
    RepairState repairState() {
        if (lacksQuorum) {
            return RepairState.BLOCKED;
        }
        if (isRepairing()) {
            return RepairState.RUNNING;
        }
        if (blocked) {
            return RepairState.BLOCKED;
        }
        if (hasWork) {
            return RepairState.QUEUED;
        }
        if (awaitsOnlyMaintenance()) {
            return RepairState.DEFERRED;
        }
        return !region.healthy()
                        || region.peers().stream().anyMatch(this::isAway)
                        || findings.stream()
                                .anyMatch(one -> one.source().equals(RepairDiagnosis.SOURCE))
                ? RepairState.WAITING
                : RepairState.BLOCKED;
    }

    /** A misplaced leader that is not blocked waits for the end of a maintenance. */
    private boolean awaitsOnlyMaintenance() {
        return region.healthy()
                && MissingPeer.of(state.cluster(), region).isEmpty()
                && findings.stream().anyMatch(one -> one.cause() == Finding.Cause.LEADER_MISPLACED);
    }

    /** Returns whether an operator runs that is no mere leader transfer, and keeps no down peer. */
    private boolean isRepairing() {
        if (running == null
                || (running.steps().stream().allMatch(TransferLeader.class::isInstance)
                        && !running.layoutChange().improves())) {
            return false;
        }
        return findings.stream()
                .filter(finding -> finding.cause() == Finding.Cause.PEER_DOWN)
                .allMatch(down ->
                        running.steps().stream()
                                .anyMatch(step ->
                                        step instanceof RemovePeer remove
                                                && remove.peer().storeId() == down.storeId()));
    }

    private boolean isAway(Peer peer) {
        StoreAssessment store = state.cluster().assess(peer.storeId());
        return !store.connected() || store.is(State.MAINTENANCE);
    }

    private static Finding notReported() {
        return Finding.of(
                        "patrol",
                        Finding.Cause.NOT_REPORTED,
                        "not checked: this PD leader has no heartbeat of the region yet")
                .withStep("wait; a region reports once a minute", false);
    }

    private void runCheckers() {
        boolean troubled =
                !region.downPeers().isEmpty()
                        || findings.stream()
                                .anyMatch(one -> one.source().equals(RepairDiagnosis.SOURCE));
        List<Finding> remarks = new ArrayList<>();
        ReasonText texts = new ReasonText(state);
        DiagnosisListener skipped =
                (checker, reason, regionId, storeId) -> {
                    if (reason != Reason.REGION_FITS || !troubled) {
                        long neighbour = regionId == region.id() ? 0 : regionId;
                        String text = describe(texts, reason, checker, neighbour, storeId);
                        if (reason == Reason.REGION_LABEL_REJECT) {
                            text += pausePurpose(state, region);
                        }
                        remarks.add(Finding.remark(checker, text, storeId));
                    }
                };
        List<Operator> next = state.patrol().check().explain(region, skipped);
        hasWork = state.patrol().check().firstWithWork(List.of(region)) != null;
        if (hasWork
                || !MissingPeer.of(state.cluster(), region).isEmpty()
                || !Replicas.fullyReplicated(state.cluster(), region)) {
            findings.addAll(repair.disabledRepair());
        }
        if (!isRepairing()) {
            findings.addAll(repair.missingTargets(region, next));
        }
        findings.addAll(repair.strandedLeader(region));
        blocked = findings.stream().anyMatch(Finding::blocking);
        findings.addAll(MergeDiagnosis.of(state, region));
        findings.addAll(remarks);
        for (Operator operator : next) {
            findings.add(Finding.remark("checkers", "would create: " + summary(operator), 0));
        }
    }

    private static String pausePurpose(Scheduling state, Region region) {
        return state.cluster().labels().rulesAt(region).stream()
                .filter(rule -> !rule.value("schedule").isEmpty())
                .findFirst()
                .map(rule ->
                        (", set by the label rule " + rule.id() + " " + LabelPurpose.of(rule))
                                .strip())
                .orElse("");
    }

    /**
     * Describes a checker's reason.
     *
     * @param neighbour the adjacent region that the reason refers to, or 0
     */
    private static String describe(
            ReasonText texts, Reason reason, String checker, long neighbour, long storeId) {
        if (reason == Reason.REGION_TOO_LARGE && neighbour != 0) {
            return "adjacent region %s is too large to merge into"
                    .formatted(Long.toUnsignedString(neighbour));
        }
        // The rule checker gives this reason with a store only for an orphan peer that it keeps.
        if (reason == Reason.REGION_UNHEALTHY && storeId != 0) {
            return "the surplus peer on this store is kept until every placement rule has all its"
                    + " peers and they are healthy";
        }
        return texts.of(reason, checker, storeId);
    }

    private static String summary(Operator operator) {
        return operator.description() + " (" + operator.brief() + ")";
    }
}
