package org.pdtoolkit.net.member;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The calls to other members that keep failing. Logs a warning once per member, and again only
 * after a recovery.
 *
 * <p>A member whose peer connection is down too does not count: it has stopped or is cut off, which
 * the peer transport reports.
 *
 * <p>Thread-safe.
 */
public final class FailingCalls {
    private static final Logger LOG = LogManager.getLogger(FailingCalls.class);

    /** Longer than a change of leader or a shutdown, during which calls fail. */
    private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A series of failures ends if nothing has failed for this long. */
    private static final long FORGET_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * The calls to one member.
     *
     * @param purposes what the calls are for
     * @param error the latest error
     */
    public record Entry(
            long memberId, String name, List<String> purposes, long seconds, String error) {}

    /** The failures of one caller's dials, or of its calls. */
    private record Key(String purpose, boolean dial) {}

    private static final class Series {
        private final Set<Key> failing = new LinkedHashSet<>();
        private Destination member;
        private long firstNanos;
        private long lastNanos;
        private String error;
        private boolean logged;

        Entry entry() {
            return new Entry(
                    member.memberId(),
                    member.name(),
                    failing.stream().map(Key::purpose).distinct().toList(),
                    TimeUnit.NANOSECONDS.toSeconds(lastNanos - firstNanos),
                    error);
        }
    }

    private final LongSupplier nanos;
    private final LongPredicate isDown;
    private final Map<String, Series> byMember = new TreeMap<>();

    FailingCalls(LongSupplier nanos, LongPredicate isDown) {
        this.nanos = nanos;
        this.isDown = isDown;
    }

    void onDialFailure(Destination member, String purpose, String error) {
        onFailure(member, new Key(purpose, true), error);
    }

    void onCallFailure(Destination member, String purpose, String error) {
        onFailure(member, new Key(purpose, false), error);
    }

    void onConnected(Destination member) {
        onSuccess(member, Key::dial);
    }

    void onCallSuccess(Destination member, String purpose) {
        onSuccess(member, key -> key.purpose().equals(purpose));
    }

    private synchronized void onFailure(Destination member, Key key, String error) {
        forgetEnded();
        if (isDown.test(member.memberId())) {
            return;
        }
        Series series = byMember.computeIfAbsent(member.key(), absent -> new Series());
        series.lastNanos = nanos.getAsLong();
        if (series.failing.isEmpty()) {
            series.firstNanos = series.lastNanos;
        }
        series.failing.add(key);
        series.member = member;
        series.error = error;
        if (!series.logged && series.lastNanos - series.firstNanos >= WARN_AFTER_NANOS) {
            series.logged = true;
            LOG.warn(
                    "calls to a member keep failing; check its advertise-client-urls, the firewall"
                            + " and the certificates: name={} calls={} error={}",
                    member.name(),
                    series.entry().purposes(),
                    error);
        }
    }

    private synchronized void onSuccess(Destination member, Predicate<Key> recovered) {
        Series series = byMember.get(member.key());
        if (series != null && series.failing.removeIf(recovered) && series.failing.isEmpty()) {
            byMember.remove(member.key());
            if (series.logged) {
                LOG.info("calls to a member succeed again: name={}", member.name());
            }
        }
    }

    private void forgetEnded() {
        long now = nanos.getAsLong();
        byMember.values()
                .removeIf(series ->
                        now - series.lastNanos > FORGET_AFTER_NANOS
                                || isDown.test(series.member.memberId()));
    }

    /** Returns the members for which the warning was logged, and to which calls still fail. */
    public synchronized List<Entry> entries() {
        forgetEnded();
        return byMember.values().stream()
                .filter(series -> series.logged)
                .map(Series::entry)
                .toList();
    }
}
