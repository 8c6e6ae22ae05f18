package org.pdtoolkit.pdapi.http.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.VerifiedCaller;

/**
 * The histograms of HTTP requests by route and client, with PD's labels. Clients choose their
 * names, so the number of series is limited. Thread-safe.
 */
final class RequestTimes {
    static final int SERIES_MAX = 250;
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int LABEL_CHARS_MAX = 64;
    private static final long FIRST_NANOS = 500_000;
    private static final int BOUNDS = 16;
    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

    private record Series(String service, String caller, String ip) {
        String[] labels() {
            return new String[] {service, "HTTP", caller, ip};
        }
    }

    private final Histograms times =
            new Histograms(
                    () -> Histogram.ofDurations(FIRST_NANOS, BOUNDS),
                    "service",
                    "method",
                    "caller_id",
                    "ip");

    /** The time of the last request of each series, the oldest first. */
    private final Map<Series, Long> lastUsed = new LinkedHashMap<>();

    RequestTimes(MetricRegistry metrics) {
        metrics.histograms(
                "pd_service_audit_handling_seconds",
                "Time to handle PD HTTP API requests. Beyond "
                        + SERIES_MAX
                        + " busy series, caller_id and ip are \"other\".",
                times);
    }

    void record(String service, HttpCall call, long beganNanos, long nowNanos) {
        String caller =
                call.field("X-Caller-ID").or(() -> call.field("component")).orElse("anonymous");
        String ip =
                call.caller()
                        .map(VerifiedCaller::address)
                        .orElseGet(() -> ForwardedChain.of(call).hops().get(0).address());
        histogram(new Series(service, label(caller), label(ip)), nowNanos)
                .record(nowNanos - beganNanos);
    }

    private static String label(String text) {
        return UNPRINTABLE
                .matcher(text.substring(0, Math.min(text.length(), LABEL_CHARS_MAX)))
                .replaceAll("?");
    }

    private synchronized Histogram histogram(Series series, long nowNanos) {
        if (lastUsed.remove(series) == null && lastUsed.size() >= SERIES_MAX) {
            Map.Entry<Series, Long> oldest = lastUsed.entrySet().iterator().next();
            if (nowNanos - oldest.getValue() < IDLE_NANOS) {
                return times.of(new Series(series.service(), "other", "other").labels());
            }
            times.remove(oldest.getKey().labels());
            lastUsed.remove(oldest.getKey());
        }
        lastUsed.put(series, nowNanos);
        return times.of(series.labels());
    }
}
