package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.RangeJob.Status;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;

/**
 * Runs jobs that balance key ranges, one job at a time. A job ends when its ranges are balanced or
 * it times out. While a job runs, balance-leader and balance-region skip its ranges.
 */
final class BalanceRange implements Scheduler {
    private static final String JOBS = "jobs";

    /**
     * The maximum number of jobs in the list. When the list is full, the oldest ended job is
     * dropped before its retention time is over.
     */
    static final int JOBS_MAX = 256;

    /** Ended jobs are also dropped to keep the stored list below this size. */
    private static final long JOBS_BYTES_MAX = 4 << 20;

    /** The most characters that the arguments in the scheduler list may have. */
    private static final int LISTED_CHARS_MAX = 4_096;

    /**
     * A round visits every range of its job. A job with many ranges therefore gets a round only
     * after one millisecond per this many ranges, and creates several operators in it.
     */
    private static final int RANGES_PER_MILLI = 16;

    private static final int RANGES_PER_OPERATOR = 128;

    /** How long a finished or cancelled job stays in the job list. */
    private static final long KEPT_MILLIS = 7 * 24 * 3_600_000L;

    private final Cluster cluster;
    private final OperatorController operators;
    private final SearchBudget budget = new SearchBudget();

    /** The jobs in id order, which is also the order in which they run. */
    private List<RangeJob> jobs;

    /** The jobs that {@link #config} was built from. It is polled, and may take megabytes. */
    private List<RangeJob> configured;

    private Map<String, Object> config;
    private long nextRoundAt;

    BalanceRange(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        applyConfig(config);
    }

    /**
     * Returns a configuration with a single job.
     *
     * @param arguments rule, engine, timeout and alias, followed by keys in the format of {@link
     *     Ranges#ofArguments}
     */
    static Map<String, Object> config(List<String> arguments, long unixMillis) {
        if (arguments.size() < 5) {
            throw SchedulerRequestException.wrongConfig("args length must be greater than 4");
        }
        Map<String, Object> input = new LinkedHashMap<>();
        input.put("rule", arguments.get(0));
        input.put("engine", arguments.get(1));
        input.put("timeout", arguments.get(2));
        input.put("alias", arguments.get(3));
        List<String> keys = arguments.subList(4, arguments.size());
        return config(
                List.of(
                        RangeJob.of(
                                0,
                                input,
                                Ranges.ofArguments(keys, RangeJob.RANGES_MAX),
                                unixMillis)));
    }

    /**
     * Returns the arguments for the scheduler list, which is a part of the settings. Large ones are
     * replaced, because the stored configuration holds the job and takes precedence.
     */
    static List<String> listed(List<String> arguments) {
        if (arguments.stream().mapToInt(String::length).sum() <= LISTED_CHARS_MAX) {
            return arguments;
        }
        List<String> shortened = new ArrayList<>(arguments.subList(0, 3));
        shortened.add(arguments.get(3).substring(0, Math.min(arguments.get(3).length(), 256)));
        shortened.addAll(arguments.subList(4, Math.min(arguments.size(), 6)));
        return shortened;
    }

    private static Map<String, Object> config(List<RangeJob> jobs) {
        return Map.of(JOBS, jobs.stream().map(RangeJob::plain).toList());
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        List<RangeJob> read = new ArrayList<>();
        if (config.get(JOBS) instanceof List<?> list) {
            for (Object job : list) {
                if (!(job instanceof Map<?, ?> plain)) {
                    throw SchedulerRequestException.invalid(
                            "invalid balance-range job: expected a JSON object");
                }
                read.add(RangeJob.of(plain));
            }
        } else if (config.get(JOBS) != null) {
            throw SchedulerRequestException.invalid("invalid balance-range jobs: expected a list");
        }
        jobs = read;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_RANGE;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        RangeJob job = current();
        cluster.reserve(job == null ? List.of() : job.spans());
        if (job == null || cluster.now() < nextRoundAt) {
            return List.of();
        }
        int operatorsMax = 1 + job.spans().size() / RANGES_PER_OPERATOR;
        if (operatorsMax > 1) {
            nextRoundAt = cluster.now() + job.spans().size() / RANGES_PER_MILLI;
        }
        RangeBalancer range =
                new RangeBalancer(cluster, operators, job, budget, new SkipRecorder(trail, name()));
        if (range.balanced()) {
            replace(job, Status.FINISHED);
            return List.of();
        }
        return range.round(operatorsMax);
    }

    /**
     * Returns the running job, starting the next pending job if necessary, or null if all jobs have
     * ended.
     */
    private RangeJob current() {
        long now = cluster.unixMillis();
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
        RangeJob next = job.withStatus(status, cluster.unixMillis());
        jobs.set(jobs.indexOf(job), next);
        return next;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.reached(
                cluster, operators, OperatorKind.RANGE, Setting.REGION_SCHEDULE_LIMIT);
    }

    @Override
    public Map<String, Object> config() {
        if (!jobs.equals(configured)) {
            configured = List.copyOf(jobs);
            config = config(jobs);
        }
        return config;
    }

    @Override
    public Object apiConfig() {
        return config().get(JOBS);
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        throw SchedulerRequestException.invalid("update config is not supported");
    }

    /**
     * Returns the configuration with a new job appended.
     *
     * @param input the request body
     * @param keys alternating start and end keys, URL-escaped
     */
    ConfigUpdate withJob(Map<String, Object> input, List<String> keys) {
        long id = jobs.isEmpty() ? 1 : jobs.getLast().id() + 1;
        RangeJob job =
                RangeJob.of(
                        id,
                        input,
                        Ranges.ofArguments(keys, RangeJob.RANGES_MAX),
                        cluster.unixMillis());
        if (jobs.stream().anyMatch(old -> !old.ended() && old.alias().equals(job.alias()))) {
            throw SchedulerRequestException.invalid("job already exists");
        }
        List<RangeJob> more = new ArrayList<>(jobs);
        more.add(job);
        while (more.size() > JOBS_MAX || storedBytes(more) > JOBS_BYTES_MAX) {
            Optional<RangeJob> oldest = more.stream().filter(RangeJob::ended).findFirst();
            if (oldest.isEmpty()) {
                throw SchedulerRequestException.invalid(
                        (more.size() > JOBS_MAX
                                        ? JOBS_MAX + " balance-range jobs are pending"
                                        : "the pending balance-range jobs would exceed 4 MiB")
                                + ", which is the limit; cancel one or retry later");
            }
            more.remove(oldest.get());
        }
        return new ConfigUpdate(config(more), null);
    }

    private static long storedBytes(List<RangeJob> jobs) {
        return jobs.stream().mapToLong(RangeJob::storedBytes).sum();
    }

    /** Returns the configuration with the given job cancelled. */
    ConfigUpdate withoutJob(long id) {
        List<RangeJob> left = new ArrayList<>(jobs);
        for (RangeJob job : jobs) {
            if (job.id() == id && job.ended()) {
                throw new SchedulerRequestException(
                        Problem.FIXED,
                        "The job:" + id + " has been completed and cannot be cancelled.");
            }
            if (job.id() == id) {
                left.set(jobs.indexOf(job), job.withStatus(Status.CANCELLED, cluster.unixMillis()));
                return new ConfigUpdate(config(left), null);
            }
        }
        throw new SchedulerRequestException(Problem.NOT_LISTED);
    }

    @Override
    public void stop() {
        cluster.reserve(List.of());
    }
}
