package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Explains why a region or a store is or is not being scheduled. {@code pdctl explain} prints the
 * result.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class Explanations {
    private static final List<StoreFilter.Role> ROLES =
            List.of(
                    StoreFilter.Role.LEADER_TARGET,
                    StoreFilter.Role.REGION_TARGET,
                    StoreFilter.Role.LEADER_SOURCE,
                    StoreFilter.Role.REGION_SOURCE);

    private final PdScheduling cluster;

    public Explanations(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Runs the checkers on a region without starting an operator, and returns their findings. */
    public CompletableFuture<List<Finding>> ofRegion(long id) {
        return cluster.query(state -> explainRegion(state, id));
    }

    /**
     * Explains a store: returns the progress of its removal if it is Offline, the store states that
     * restrict scheduling, and the reason why each scheduler last skipped the store.
     */
    public CompletableFuture<List<Finding>> ofStore(long id) {
        return cluster.query(state -> explainStore(state, id));
    }

    private static List<Finding> explainRegion(Scheduling state, long id) {
        Region region = state.cluster().regions().get(id);
        if (region == null) {
            throw new ApiException(RequestErrors.REGION_NOT_THERE, Long.toUnsignedString(id));
        }
        return new RegionDiagnosis(state, region).findings();
    }

    private static List<Finding> explainStore(Scheduling state, long id) {
        Store store = state.cluster().stores().get(id);
        List<Finding> refused =
                state.refusedStores().get(id).map(Explanations::finding).stream().toList();
        if (store == null && !refused.isEmpty()) {
            return refused;
        }
        if (store == null) {
            throw new ApiException(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
        }
        ReasonText texts = new ReasonText(state);
        Set<Finding> findings = new LinkedHashSet<>(refused);
        findings.addAll(
                store.removing()
                        ? new DrainDiagnosis(state, store).findings()
                        : new RepairDiagnosis(state).halts());
        if (!store.removing()) {
            findings.addAll(new RepairDiagnosis(state).disabledSchedulers());
        }
        findings.addAll(new MaintenanceDiagnosis(state).ofStore(store));
        findings.addAll(evictions(state, store));
        State noVote = state.cluster().assess(store).voteObstacle();
        if (noVote != null && !store.removed()) {
            findings.add(
                    Finding.remark("store state", "its vote does not count: " + noVote.text(), id));
        }
        for (StoreFilter.Role role : ROLES) {
            Reason reason = StoreFilter.check(state.cluster(), store, role, Priority.MEDIUM);
            if (reason != null) {
                String text =
                        role == StoreFilter.Role.LEADER_SOURCE
                                ? texts.ofSource(reason, "", id)
                                : texts.of(reason, "", id);
                findings.add(Finding.remark("store state", exclusion(role) + text, id));
            }
        }
        for (Map.Entry<String, Diagnosis.Verdict> entry :
                state.schedulers().explainStore(id).entrySet()) {
            String scheduler = entry.getKey();
            Diagnosis.Verdict verdict = entry.getValue();
            if (verdict.asSource() != null) {
                String text = texts.ofSource(verdict.asSource(), scheduler, id);
                findings.add(Finding.remark(scheduler, "skipped as a source: " + text, id));
            }
            if (verdict.asTarget() != null) {
                String text = texts.of(verdict.asTarget(), scheduler, id);
                findings.add(Finding.remark(scheduler, "skipped as a target: " + text, id));
            }
        }
        return List.copyOf(findings);
    }

    private static Finding finding(RefusedStores.Refusal refusal) {
        return Finding.of(
                        "registration",
                        Finding.Cause.STORE_REFUSED,
                        "PD refuses " + refusal.store() + ": " + refusal.reason())
                .onStore(refusal.storeId())
                .blocks(refusal.nextStep());
    }

    private static String exclusion(StoreFilter.Role role) {
        return switch (role) {
            case LEADER_TARGET -> "cannot receive leaders: ";
            case LEADER_SOURCE -> "cannot transfer leaders out: ";
            case REGION_SOURCE -> "cannot move peers out: ";
            default -> "cannot receive peers: ";
        };
    }

    /** Returns a finding for each scheduler that has decided to keep leaders off the store. */
    private static List<Finding> evictions(Scheduling state, Store store) {
        List<Finding> findings = new ArrayList<>();
        for (String name : state.schedulers().names()) {
            for (Scheduler.Eviction eviction : state.schedulers().get(name).evictions()) {
                if (eviction.storeId() == store.id()) {
                    String text = "keeps leaders off this store: " + eviction.cause();
                    if (store.evictedAsSlow()) {
                        text += " (slow score " + store.stats().slowScore() + ")";
                    }
                    findings.add(
                            Finding.of(name, Finding.Cause.EVICTION, text)
                                    .onStore(store.id())
                                    .withStep(
                                            "check the store's host; leaders return after the store"
                                                    + " has recovered",
                                            false));
                }
            }
        }
        StoreAssessment known = state.cluster().assess(store);
        if (known.is(State.SLOW) && known.leaderObstacle() == null) {
            String text =
                    "slow (slow score %d), but not evicted:"
                            + " evict-slow-store-scheduler evicts one store at a time,"
                            + " at a score of 100, and only if no other running store is"
                            + " slow";
            findings.add(
                    Finding.remark(
                            "store state", text.formatted(store.stats().slowScore()), store.id()));
        }
        return findings;
    }
}
