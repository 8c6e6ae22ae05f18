package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.RangeJob.Status;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused.Problem;

/**
 * Evens out ranges of keys by jobs, one after the other. A job ends when its range is even or its
 * time is up; while it runs, the usual balance leaves the range out.
 */
final class BalanceRange implements Scheduler {
    private static final String JOBS = "jobs";

    /** Beyond this, jobs that have ended are dropped early, the oldest first. */
    static final int JOBS_MAX = 256;

    /** For how long a job that has ended is still shown. */
    private static final long KEPT_MILLIS = 7 * 24 * 3_600_000L;

    private final Cluster cluster;
    private final Operators operators;
    private final SearchBudget budget = new SearchBudget();

    /** In the order of their ids, which is that in which they run. */
    private List<RangeJob> jobs;

    BalanceRange(Cluster cluster, Operators operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        become(config);
    }

    /**
     * The configuration with one job.
     *
     * @param arguments rule, engine, timeout, alias, and keys as {@link Ranges#ofArguments} takes
     *     them
     */
    static Map<String, Object> config(List<String> arguments, long unixMillis) {
        if (arguments.size() < 5) {
            throw SchedulerRefused.wrongConfig("args length must be greater than 4");
        }
        Map<String, Object> input = new LinkedHashMap<>();
        input.put("rule", arguments.get(0));
        input.put("engine", arguments.get(1));
        input.put("timeout", arguments.get(2));
        input.put("alias", arguments.get(3));
        List<String> keys = arguments.subList(4, arguments.size());
        return config(List.of(RangeJob.of(0, input, Ranges.ofArguments(keys), unixMillis)));
    }

    private static Map<String, Object> config(List<RangeJob> jobs) {
        return Map.of(JOBS, jobs.stream().map(RangeJob::plain).toList());
    }

    @Override
    public void become(Map<String, Object> config) {
        List<RangeJob> read = new ArrayList<>();
        if (config.get(JOBS) instanceof List<?> list) {
            for (Object job : list) {
                if (!(job instanceof Map<?, ?> plain)) {
                    throw SchedulerRefused.invalid("a job of balance-range is an object");
                }
                read.add(RangeJob.of(plain));
            }
        } else if (config.get(JOBS) != null) {
            throw SchedulerRefused.invalid("the jobs of balance-range are a list");
        }
        jobs = read;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_RANGE;
    }

    @Override
    public List<Operator> round(Trail trail) {
        RangeJob job = current();
        cluster.reserve(job == null ? List.of() : job.spans());
        if (job == null) {
            return List.of();
        }
        EvenRange range =
                new EvenRange(cluster, operators, job, budget, new Telling(trail, name()));
        if (range.balanced()) {
            replace(job, Status.FINISHED);
            return List.of();
        }
        return range.round();
    }

    /** The one that runs now, be it from now on; null when all have ended. */
    private RangeJob current() {
        long now = cluster.unix();
        jobs.removeIf(job -> job.ended() && now - job.finished() > KEPT_MILLIS);
        for (RangeJob job : List.copyOf(jobs)) {
            if (job.status() == Status.PENDING) {
                return replace(job, Status.RUNNING);
            }
            if (job.status() == Status.RUNNING) {
                if (now - job.started() <= job.timeoutMillis()) {
                    return job;
                }
                replace(job, Status.FINISHED);
            }
        }
        return null;
    }

    private RangeJob replace(RangeJob job, Status status) {
        RangeJob next = job.become(status, cluster.unix());
        jobs.set(jobs.indexOf(job), next);
        return next;
    }

    @Override
    public boolean limited() {
        return Limits.reached(cluster, operators, Kind.RANGE, Setting.REGION_SCHEDULE_LIMIT);
    }

    @Override
    public Map<String, Object> config() {
        return config(jobs);
    }

    @Override
    public Object shown() {
        return config().get(JOBS);
    }

    @Override
    public Change changed(Map<String, Object> input) {
        throw SchedulerRefused.invalid("update config is not supported");
    }

    /**
     * The configuration with a further job.
     *
     * @param input as a client sent it
     * @param keys start, end, start, end and so on, escaped as in a URL
     */
    Change withJob(Map<String, Object> input, List<String> keys) {
        long id = jobs.isEmpty() ? 1 : jobs.get(jobs.size() - 1).id() + 1;
        RangeJob job = RangeJob.of(id, input, Ranges.ofArguments(keys), cluster.unix());
        if (jobs.stream().anyMatch(old -> !old.ended() && old.alias().equals(job.alias()))) {
            throw SchedulerRefused.invalid("job already exists");
        }
        List<RangeJob> more = new ArrayList<>(jobs);
        more.add(job);
        if (more.size() > JOBS_MAX) {
            Optional<RangeJob> oldest = more.stream().filter(RangeJob::ended).findFirst();
            if (oldest.isEmpty()) {
                throw SchedulerRefused.invalid(
                        JOBS_MAX + " jobs are pending; cancel one or retry later");
            }
            more.remove(oldest.get());
        }
        return new Change(config(more), null);
    }

    /** The configuration after a job was called off. */
    Change withoutJob(long id) {
        List<RangeJob> left = new ArrayList<>(jobs);
        for (RangeJob job : jobs) {
            if (job.id() == id && job.ended()) {
                throw new SchedulerRefused(
                        Problem.FIXED,
                        "The job:" + id + " has been completed and cannot be cancelled.");
            }
            if (job.id() == id) {
                left.set(jobs.indexOf(job), job.become(Status.CANCELLED, cluster.unix()));
                return new Change(config(left), null);
            }
        }
        throw new SchedulerRefused(Problem.NOT_LISTED);
    }

    @Override
    public void stop() {
        cluster.reserve(List.of());
    }
}
