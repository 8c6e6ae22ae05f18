package org.pdtoolkit.schedule.scheduler;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.GoTime;
import org.pdtoolkit.units.GoDuration;

/**
 * A job that balances the peers of some key ranges across stores.
 *
 * @param timeoutMillis how long the job may run, even if the ranges are still unbalanced
 * @param alias the user's name for the job, unique among the jobs that have not ended
 * @param created the creation time in Unix milliseconds; {@code started} and {@code finished} use
 *     the same unit and are 0 until set
 */
record RangeJob(
        long id,
        Rule rule,
        String engine,
        long timeoutMillis,
        List<KeySpan> spans,
        String alias,
        long created,
        long started,
        long finished,
        Status status) {
    static final String TIFLASH = "tiflash";

    /** TiDB sends up to one key range per partition, and a table has at most 8,192. */
    static final int RANGES_MAX = 16_384;

    /** TiDB's alias lists the selected partitions, whose names have up to 64 characters. */
    private static final int ALIAS_CHARS_MAX = 1 << 20;

    /** An upper bound of the JSON that surrounds a job's strings, and each pair of keys. */
    private static final int JOB_BYTES = 512;

    private static final int RANGE_BYTES = 32;

    private static final String TIKV = "tikv";
    private static final String TIMEOUT = "30m";
    private static final long NANOS = 1_000_000;

    enum Status {
        PENDING,
        RUNNING,
        FINISHED,
        CANCELLED
    }

    /** Selects the peers to balance. */
    enum Rule {
        LEADER_SCATTER(Part.LEADER),
        PEER_SCATTER(Part.FOLLOWER),
        LEARNER_SCATTER(Part.LEARNER);

        final Part part;

        Rule(Part part) {
            this.part = part;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * Creates a pending job from a request.
     *
     * @param input the request body
     * @param spans the key ranges to balance
     * @throws SchedulerRequestException with PD's error message if the request is invalid
     */
    static RangeJob of(long id, Map<String, Object> input, List<KeySpan> spans, long now) {
        String engine = text(input, "engine");
        if (!engine.equals(TIKV) && !engine.equals(TIFLASH)) {
            throw SchedulerRequestException.invalid(
                    "engine:" + engine + " must be tikv or tiflash");
        }
        String wanted = text(input, "rule");
        Rule rule =
                Arrays.stream(Rule.values())
                        .filter(each -> each.text().equals(wanted))
                        .findAny()
                        .orElseThrow(() ->
                                SchedulerRequestException.invalid(
                                        "rule:"
                                                + wanted
                                                + " must be leader-scatter,"
                                                + " learner-scatter or peer-scatter"));
        return new RangeJob(
                id,
                rule,
                engine,
                timeout(input.getOrDefault("timeout", TIMEOUT)),
                spans,
                ConfigValues.name("alias", text(input, "alias"), ALIAS_CHARS_MAX),
                now,
                0,
                0,
                Status.PENDING);
    }

    private static String text(Map<String, Object> input, String name) {
        if (input.get(name) instanceof String text && !text.isEmpty()) {
            return text;
        }
        throw SchedulerRequestException.invalid(name + " is required and must be a string");
    }

    private static long timeout(Object value) {
        if (!(value instanceof String text)) {
            throw SchedulerRequestException.invalid("timeout must be a string");
        }
        long millis;
        try {
            millis = GoDuration.parseMillis(text.isEmpty() ? TIMEOUT : text);
        } catch (IllegalArgumentException e) {
            throw SchedulerRequestException.invalid("timeout:" + text + " is invalid");
        }
        if (millis <= 0) {
            throw SchedulerRequestException.invalid("timeout must be positive");
        }
        return millis;
    }

    /** Returns the approximate size of the job in the scheduler's stored configuration. */
    long storedBytes() {
        long bytes = JOB_BYTES + alias.getBytes(StandardCharsets.UTF_8).length;
        for (KeySpan span : spans) {
            bytes += RANGE_BYTES + 2L * (span.start().size() + span.end().size());
        }
        return bytes;
    }

    boolean ended() {
        return status == Status.FINISHED || status == Status.CANCELLED;
    }

    /** Returns a copy of this job that enters the given status at {@code now}. */
    RangeJob withStatus(Status next, long now) {
        long start = started == 0 ? now : started;
        long end = next == Status.RUNNING ? 0 : now;
        return new RangeJob(
                id, rule, engine, timeoutMillis, spans, alias, created, start, end, next);
    }

    Map<String, Object> plain() {
        Map<String, Object> plain = new LinkedHashMap<>();
        plain.put("job-id", id);
        plain.put("rule", rule.text());
        plain.put("engine", engine);
        plain.put("timeout", timeoutMillis * NANOS);
        plain.put("ranges", Ranges.plain(spans));
        plain.put("alias", alias);
        if (started > 0) {
            plain.put("start", GoTime.json(started));
        }
        if (finished > 0) {
            plain.put("finish", GoTime.json(finished));
        }
        plain.put("create", GoTime.json(created));
        plain.put("status", status.name().toLowerCase(Locale.ROOT));
        return plain;
    }

    /** Parses a job from the form that {@link #plain} returns. */
    static RangeJob of(Map<?, ?> plain) {
        try {
            return new RangeJob(
                    ((Number) plain.get("job-id")).longValue(),
                    Rule.valueOf(constant(plain.get("rule"))),
                    Objects.requireNonNull((String) plain.get("engine")),
                    ((Number) plain.get("timeout")).longValue() / NANOS,
                    Ranges.of(plain.get("ranges")),
                    Objects.requireNonNull((String) plain.get("alias")),
                    millis(plain.get("create")),
                    millis(plain.get("start")),
                    millis(plain.get("finish")),
                    Status.valueOf(constant(plain.get("status"))));
        } catch (ClassCastException
                | NullPointerException
                | IllegalArgumentException
                | DateTimeException e) {
            throw SchedulerRequestException.invalid("invalid balance-range job: " + plain);
        }
    }

    private static String constant(Object text) {
        return String.valueOf(text).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static long millis(Object time) {
        return time == null ? 0 : GoTime.ofJson((String) time);
    }
}
