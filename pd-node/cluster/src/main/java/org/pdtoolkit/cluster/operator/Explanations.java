package org.pdtoolkit.cluster.operator;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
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

    /**
     * One line of an explanation.
     *
     * @param source the checker, scheduler or other component that the reason comes from
     * @param storeId the store that the reason refers to, or 0
     */
    public record Finding(String source, String reason, long storeId) {}

    public Explanations(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Runs the checkers on a region without starting an operator, and returns their findings. */
    public CompletableFuture<List<Finding>> ofRegion(long id) {
        return cluster.query(state -> explainRegion(state, id));
    }

    /**
     * Explains a store: returns the store states that restrict scheduling, and the reason why each
     * scheduler last skipped the store.
     */
    public CompletableFuture<List<Finding>> ofStore(long id) {
        return cluster.query(state -> explainStore(state, id));
    }

    private static List<Finding> explainRegion(Scheduling state, long id) {
        Region region = state.cluster().regions().get(id);
        if (region == null) {
            throw new ApiException(RequestErrors.REGION_NOT_THERE, Long.toUnsignedString(id));
        }
        ReasonText texts = new ReasonText(state);
        Set<Finding> findings = clusterFindings(state, texts);
        Operator running = state.operators().get(id);
        if (running != null) {
            findings.add(new Finding("operators", "running: " + summary(running), 0));
        }
        DiagnosisListener skipped =
                (checker, reason, regionId, storeId) -> {
                    // The merge checker may report that a neighbour is too large, in which case
                    // regionId is the neighbour's id. Name that neighbour in the message.
                    String text =
                            reason == Reason.REGION_TOO_LARGE && regionId != id
                                    ? "adjacent region %s is too large to merge into"
                                            .formatted(Long.toUnsignedString(regionId))
                                    : texts.of(reason, checker, storeId);
                    findings.add(new Finding(checker, text, storeId));
                };
        for (Operator operator : state.patrol().check().check(region, skipped)) {
            findings.add(new Finding("checkers", "would create: " + summary(operator), 0));
        }
        return List.copyOf(findings);
    }

    private static List<Finding> explainStore(Scheduling state, long id) {
        Store store = state.cluster().stores().get(id);
        if (store == null) {
            throw new ApiException(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
        }
        ReasonText texts = new ReasonText(state);
        Set<Finding> findings = clusterFindings(state, texts);
        for (StoreFilter.Role role : ROLES) {
            Reason reason = StoreFilter.check(state.cluster(), store, role, Priority.MEDIUM);
            if (reason != null) {
                String text =
                        role == StoreFilter.Role.LEADER_SOURCE
                                ? texts.ofSource(reason, "", id)
                                : texts.of(reason, "", id);
                findings.add(new Finding("store state", exclusion(role) + text, id));
            }
        }
        for (Map.Entry<String, Diagnosis.Verdict> entry :
                state.schedulers().explainStore(id).entrySet()) {
            String scheduler = entry.getKey();
            Diagnosis.Verdict verdict = entry.getValue();
            if (verdict.asSource() != null) {
                String text = texts.ofSource(verdict.asSource(), scheduler, id);
                findings.add(new Finding(scheduler, "skipped as a source: " + text, id));
            }
            if (verdict.asTarget() != null) {
                String text = texts.of(verdict.asTarget(), scheduler, id);
                findings.add(new Finding(scheduler, "skipped as a target: " + text, id));
            }
        }
        return List.copyOf(findings);
    }

    private static String exclusion(StoreFilter.Role role) {
        return switch (role) {
            case LEADER_TARGET -> "cannot receive leaders: ";
            case LEADER_SOURCE -> "cannot transfer leaders out: ";
            case REGION_SOURCE -> "cannot move peers out: ";
            default -> "cannot receive peers: ";
        };
    }

    /** Returns a new set with the conditions that stop scheduling in the whole cluster. */
    private static Set<Finding> clusterFindings(Scheduling state, ReasonText texts) {
        Set<Finding> findings = new LinkedHashSet<>();
        if (state.cluster().halted()) {
            findings.add(new Finding("settings", texts.of(Reason.SCHEDULING_HALTED, "", 0), 0));
        }
        if (!state.patrol().prepared()) {
            findings.add(new Finding("patrol", texts.of(Reason.NOT_PREPARED, "", 0), 0));
        }
        return findings;
    }

    private static String summary(Operator operator) {
        return operator.description() + " (" + operator.brief() + ")";
    }
}
