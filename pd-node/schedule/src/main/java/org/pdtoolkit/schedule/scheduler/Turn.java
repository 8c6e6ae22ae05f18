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
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Status;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;

/** A running scheduler with its clock, its pause and what its last rounds have told. */
final class Turn {
    /** A round that finds nothing is repeated at once, for regions are picked by chance. */
    private static final int TRIES = 10;

    private static final long RETRY_AFTER_FAILURE_MILLIS = 1_000;
    private static final int RESULTS_KEPT = 10;
    private static final long RESULT_MILLIS = 1_000;

    /** What came out at one time. */
    private record Result(
            Status status, long at, Map<Long, Reason> reasons, Map<Long, Verdict> verdicts) {}

    final Scheduler scheduler;
    private final Cluster cluster;

    /** The newest first. */
    private final Deque<Result> results = new ArrayDeque<>();

    private long interval;
    private long nextAt;
    private Schedulers.Pause pause = Schedulers.Pause.NONE;

    Turn(Scheduler scheduler, Cluster cluster) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        interval = scheduler.firstInterval();
        nextAt = cluster.now() + interval;
    }

    void pause(Schedulers.Pause until) {
        pause = until;
    }

    /** {@link Schedulers.Pause#NONE} when it is over. */
    Schedulers.Pause pause() {
        return pause.until() > cluster.now() ? pause : Schedulers.Pause.NONE;
    }

    /**
     * Runs the scheduler if it is its turn. One that the limit of its operators holds back keeps
     * its turn, and goes on as soon as one of them ends.
     */
    List<Operator> tick(Trail trail) {
        if (cluster.now() < nextAt) {
            return List.of();
        }
        Status obstacle = obstacle();
        if (obstacle == Status.PENDING) {
            trail.passedOver(scheduler.type().text(), Reason.SCHEDULE_LIMIT_REACHED, 0, 0);
        }
        if (obstacle != null) {
            record(new Result(obstacle, cluster.now(), Map.of(), Map.of()));
        }
        List<Operator> found = obstacle == null ? look(trail) : List.of();
        if (obstacle != Status.PENDING) {
            nextAt = cluster.now() + interval;
        }
        return found;
    }

    /** Hears what has become of the operators that it found. There may be no room for any. */
    void offered(List<Operator> found) {
        if (found.stream().allMatch(operator -> operator.status().ended())) {
            nextAt = Math.max(nextAt, cluster.now() + Scheduler.INTERVAL_MIN_MILLIS);
        }
    }

    /** Delays the next round after one that threw an exception. */
    void failed() {
        nextAt = cluster.now() + RETRY_AFTER_FAILURE_MILLIS;
    }

    private Status obstacle() {
        if (scheduler.limited()) {
            return Status.PENDING;
        }
        if (cluster.halted()) {
            return Status.HALTED;
        }
        return pause() == Schedulers.Pause.NONE ? null : Status.PAUSED;
    }

    private List<Operator> look(Trail trail) {
        for (int i = 0; i < TRIES; i++) {
            boolean told = i == 0 && cluster.settings().on(Setting.ENABLE_DIAGNOSTIC);
            DiagnosisTrail diagnosis = told ? new DiagnosisTrail() : null;
            List<Operator> found =
                    new ArrayList<>(scheduler.round(told ? diagnosis.and(trail) : trail));
            trail.looked(scheduler.type().text(), !found.isEmpty());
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
     * Regions may be labelled to be left alone. Evict-leader does not mind: a store could not be
     * restarted gracefully otherwise.
     */
    private boolean denied(Operator operator) {
        Region region = cluster.regions().get(operator.regionId());
        return region == null
                || (scheduler.type() != SchedulerType.EVICT_LEADER
                        && cluster.labels().denied(region, "schedule"));
    }

    private Result result(List<Operator> found, DiagnosisTrail trail) {
        Map<Long, Reason> reasons = trail.reasons();
        Status status = Status.SCHEDULING;
        if (found.isEmpty()) {
            boolean normal = reasons.values().stream().allMatch(DiagnosisTrail::normal);
            status = normal ? Status.NORMAL : Status.PENDING;
        }
        return new Result(status, cluster.now(), reasons, trail.verdicts());
    }

    private void record(Result result) {
        if (!results.isEmpty() && result.at() - results.peekFirst().at() < RESULT_MILLIS) {
            // Its time stays, so that a busy scheduler gets a new entry every second too.
            Result last = results.removeFirst();
            result = new Result(result.status(), last.at(), result.reasons(), result.verdicts());
        }
        results.addFirst(result);
        if (results.size() > RESULTS_KEPT) {
            results.removeLast();
        }
    }

    /** Null before the first round. */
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

    /** Takes in the results before the last one that say the same; newer ones count for more. */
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
                    .forEach(
                            (store, reason) ->
                                    votes.computeIfAbsent(store, id -> new HashMap<>())
                                            .merge(reason, vote, Integer::sum));
        }
        if (votes.isEmpty()) {
            return status == Status.PENDING ? scheduler.type().text() + " reach limit" : "";
        }
        Map<Reason, Integer> stores = new TreeMap<>();
        votes.values().forEach(reasons -> stores.merge(most(reasons), 1, Integer::sum));
        return stores.entrySet().stream()
                .map(
                        e ->
                                String.format(
                                        Locale.ROOT,
                                        "%d store(s) %s; ",
                                        e.getValue(),
                                        e.getKey().text()))
                .collect(Collectors.joining());
    }

    private static Reason most(Map<Reason, Integer> votes) {
        return votes.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }
}
