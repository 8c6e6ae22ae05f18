package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Status;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;

/**
 * Wraps a running scheduler with its interval, its pause state and its recent diagnostic results.
 */
final class ScheduleController {
    /**
     * The maximum number of scheduling rounds each time the scheduler is due. A round that creates
     * no operator is retried immediately, because regions are picked at random.
     */
    private static final int TRIES = 10;

    private static final long RETRY_AFTER_FAILURE_MILLIS = 1_000;
    private static final int RESULTS_KEPT = 10;
    private static final long RESULT_MILLIS = 1_000;

    /** One diagnostic result. */
    private record Result(
            Status status, long at, Map<Long, Reason> reasons, Map<Long, Verdict> verdicts) {}

    final Scheduler scheduler;
    private final Cluster cluster;

    /** The recent results, newest first. */
    private final Deque<Result> results = new ArrayDeque<>();

    private long interval;
    private long nextAt;
    private Schedulers.Pause pause = Schedulers.Pause.NONE;

    ScheduleController(Scheduler scheduler, Cluster cluster) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        interval = scheduler.firstInterval();
        nextAt = cluster.now() + interval;
    }

    void pause(Schedulers.Pause until) {
        pause = until;
    }

    /**
     * Returns the current pause, or {@link Schedulers.Pause#NONE} if the scheduler is not paused.
     */
    Schedulers.Pause pause() {
        return pause.until() > cluster.now() ? pause : Schedulers.Pause.NONE;
    }

    /**
     * Runs the scheduler if its interval has elapsed. A scheduler that is blocked by its schedule
     * limit does not wait for another interval; it runs as soon as an operator ends.
     */
    List<Operator> tick(DiagnosisListener trail) {
        if (cluster.now() < nextAt) {
            return List.of();
        }
        Status obstacle = blockedStatus();
        if (obstacle == Status.PENDING) {
            trail.onSkipped(scheduler.type().text(), Reason.SCHEDULE_LIMIT_REACHED, 0, 0);
        }
        if (obstacle != null) {
            record(new Result(obstacle, cluster.now(), Map.of(), Map.of()));
        }
        List<Operator> found = obstacle == null ? runRounds(trail) : List.of();
        if (obstacle != Status.PENDING) {
            nextAt = cluster.now() + interval;
        }
        return found;
    }

    /**
     * Delays the scheduler's next run if none of the operators that it submitted is still waiting
     * or running, for example because the waiting queue was full and rejected them all.
     */
    void offered(List<Operator> found) {
        if (found.stream().allMatch(operator -> operator.status().ended())) {
            nextAt = Math.max(nextAt, cluster.now() + Scheduler.INTERVAL_MIN_MILLIS);
        }
    }

    /** Delays the scheduler's next run after it has thrown an exception. */
    void failed() {
        nextAt = cluster.now() + RETRY_AFTER_FAILURE_MILLIS;
    }

    private Status blockedStatus() {
        if (scheduler.limitReached()) {
            return Status.PENDING;
        }
        if (cluster.halted()) {
            return Status.HALTED;
        }
        return pause() == Schedulers.Pause.NONE ? null : Status.PAUSED;
    }

    private List<Operator> runRounds(DiagnosisListener trail) {
        for (int i = 0; i < TRIES; i++) {
            boolean told = i == 0 && cluster.settings().enabled(Setting.ENABLE_DIAGNOSTIC);
            DiagnosisCollector diagnosis = told ? new DiagnosisCollector() : null;
            List<Operator> found =
                    new ArrayList<>(scheduler.schedule(told ? diagnosis.and(trail) : trail));
            trail.onChecked(scheduler.type().text(), !found.isEmpty());
            if (told) {
                record(result(found, diagnosis));
            }
            found.removeIf(this::denied);
            if (!found.isEmpty()) {
                interval = scheduler.firstInterval();
                return found;
            }
        }
        interval = scheduler.nextInterval(interval);
        return List.of();
    }

    /**
     * Returns whether the region is gone or labelled {@code schedule=deny}. Evict-leader ignores
     * the label, because a graceful store restart needs every leader to move.
     */
    private boolean denied(Operator operator) {
        Region region = cluster.regions().get(operator.regionId());
        return region == null
                || (scheduler.type() != SchedulerType.EVICT_LEADER
                        && cluster.labels().denied(region, "schedule"));
    }

    private Result result(List<Operator> found, DiagnosisCollector trail) {
        Map<Long, Reason> reasons = trail.reasons();
        Status status = Status.SCHEDULING;
        if (found.isEmpty()) {
            boolean normal = reasons.values().stream().allMatch(DiagnosisCollector::normal);
            status = normal ? Status.NORMAL : Status.PENDING;
        }
        return new Result(status, cluster.now(), reasons, trail.verdicts());
    }

    private void record(Result result) {
        if (!results.isEmpty() && result.at() - results.peekFirst().at() < RESULT_MILLIS) {
            // Replace the newest diagnostic result but keep its timestamp. A scheduler that runs
            // constantly thus adds one result per second to the history.
            Result last = results.removeFirst();
            result = new Result(result.status(), last.at(), result.reasons(), result.verdicts());
        }
        results.addFirst(result);
        if (results.size() > RESULTS_KEPT) {
            results.removeLast();
        }
    }

    /** Returns the scheduler's diagnosis, or null if the scheduler has not run yet. */
    Diagnosis diagnosis() {
        Result last = results.peekFirst();
        if (last == null) {
            return null;
        }
        return new Diagnosis(
                scheduler.name(),
                last.status(),
                summary(last.status()),
                last.at(),
                last.verdicts());
    }

    /**
     * Summarizes the latest consecutive diagnostic results that have the given status. Newer
     * results get more weight.
     */
    private String summary(Status status) {
        if (status != Status.PENDING && status != Status.NORMAL) {
            return "";
        }
        Map<Long, Map<Reason, Integer>> votes = new HashMap<>();
        int weight = RESULTS_KEPT;
        for (Result result : results) {
            if (result.status() != status) {
                break;
            }
            int vote = weight--;
            result.reasons()
                    .forEach((store, reason) ->
                            votes.computeIfAbsent(store, id -> new HashMap<>())
                                    .merge(reason, vote, Integer::sum));
        }
        if (votes.isEmpty()) {
            return status == Status.PENDING ? scheduler.type().text() + " reach limit" : "";
        }
        Map<Reason, Integer> stores = new TreeMap<>();
        votes.values().forEach(reasons -> stores.merge(mostFrequent(reasons), 1, Integer::sum));
        return stores.entrySet().stream()
                .map(e ->
                        String.format(
                                Locale.ROOT, "%d store(s) %s; ", e.getValue(), e.getKey().text()))
                .collect(Collectors.joining());
    }

    private static Reason mostFrequent(Map<Reason, Integer> votes) {
        return votes.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }
}
