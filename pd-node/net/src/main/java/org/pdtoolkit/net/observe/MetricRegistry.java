package org.pdtoolkit.net.observe;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The node's Prometheus metrics. A metric is either a supplier that is called at each scrape, or an
 * object that the instrumented code updates. The registry stores no values itself.
 *
 * <p>Thread-safe. Suppliers run on the scraping thread, possibly concurrently, and must not block.
 */
public final class MetricRegistry {
    private enum Type {
        GAUGE,
        COUNTER,
        SUMMARY,
        HISTOGRAM;

        private final String text = name().toLowerCase(Locale.ROOT);
    }

    /** Writes all samples of one metric family. */
    private interface SampleWriter {
        void scrape(String name, StringBuilder out);
    }

    private record Family(Type type, String help, SampleWriter lines) {}

    /**
     * The value suppliers of one metric family. Each supplier is keyed by the text that follows the
     * metric name in its sample line, such as {@code _sum{type="put"}}.
     */
    private static final class SuppliedSamples implements SampleWriter {
        private final Map<String, DoubleSupplier> byRest = new ConcurrentSkipListMap<>();

        @Override
        public void scrape(String name, StringBuilder out) {
            byRest.forEach((rest, value) -> line(out, name + rest, "", value.getAsDouble()));
        }
    }

    private final Map<String, Family> families = new ConcurrentSkipListMap<>();

    private final List<Runnable> samplers = new CopyOnWriteArrayList<>();

    /** A metric family as it appears in the TYPE and HELP lines of a scrape. */
    public record Description(String name, String type, String help) {}

    /** Registers a task that runs before each scrape, to sample the state for several families. */
    public void beforeScrape(Runnable sampler) {
        samplers.add(sampler);
    }

    /** Returns all families by name, including those that have no samples yet. */
    public List<Description> describe() {
        List<Description> all = new ArrayList<>();
        families.forEach((name, family) ->
                all.add(new Description(name, type(name, family.type()), family.help())));
        return all;
    }

    /** Registers a gauge. */
    public MetricRegistry gauge(String name, String help, DoubleSupplier value) {
        return gauge(name, help, Map.of(), value);
    }

    public MetricRegistry gauge(
            String name, String help, Map<String, String> labels, DoubleSupplier value) {
        return add(name, Type.GAUGE, help, rest(labels), value);
    }

    /**
     * Registers a gauge family whose label sets change over time.
     *
     * @param readings supplies the current samples; only those named {@code name} are exported
     */
    public MetricRegistry gauges(String name, String help, Supplier<MetricSamples> readings) {
        return add(name, Type.GAUGE, help, (as, out) -> readings.get().scrape(as, out));
    }

    /**
     * Registers a counter. The name ends in {@code _total} unless PD or etcd defines it otherwise.
     */
    public MetricRegistry counter(String name, String help, DoubleSupplier value) {
        return counter(name, help, Map.of(), value);
    }

    public MetricRegistry counter(
            String name, String help, Map<String, String> labels, DoubleSupplier value) {
        return add(name, Type.COUNTER, help, rest(labels), value);
    }

    /** Registers a summary with a count and a sum, and no quantiles. */
    public MetricRegistry summary(
            String name,
            String help,
            Map<String, String> labels,
            DoubleSupplier count,
            DoubleSupplier sum) {
        add(name, Type.SUMMARY, help, "_count" + rest(labels), count);
        return add(name, Type.SUMMARY, help, "_sum" + rest(labels), sum);
    }

    private static String rest(Map<String, String> labels) {
        return labels.isEmpty() ? "" : "{" + Labels.text(labels) + "}";
    }

    public MetricRegistry counters(String name, String help, Counters counters) {
        return add(name, Type.COUNTER, help, counters::scrape);
    }

    /**
     * Registers a counter family whose values are maintained by the caller and read from {@code
     * readings} at each scrape.
     */
    public MetricRegistry counters(String name, String help, Supplier<MetricSamples> readings) {
        return add(name, Type.COUNTER, help, (as, out) -> readings.get().scrape(as, out));
    }

    /** Registers a histogram. The name of a duration histogram ends in {@code _seconds}. */
    public MetricRegistry histogram(String name, String help, Histogram histogram) {
        return add(name, Type.HISTOGRAM, help, (as, out) -> histogram.scrape(as, "", out));
    }

    public MetricRegistry histograms(String name, String help, Histograms histograms) {
        return add(name, Type.HISTOGRAM, help, histograms::scrape);
    }

    private MetricRegistry add(String name, Type type, String help, SampleWriter lines) {
        if (families.putIfAbsent(name, new Family(type, help, lines)) != null) {
            throw new IllegalArgumentException(name + " is registered twice");
        }
        return this;
    }

    private MetricRegistry add(
            String name, Type type, String help, String rest, DoubleSupplier value) {
        Family family =
                families.computeIfAbsent(
                        name, absent -> new Family(type, help, new SuppliedSamples()));
        if (family.type() != type || !(family.lines() instanceof SuppliedSamples samples)) {
            throw new IllegalArgumentException(name + " is already registered as " + family.type());
        }
        if (samples.byRest.putIfAbsent(rest, value) != null) {
            throw new IllegalArgumentException(name + rest + " is registered twice");
        }
        return this;
    }

    /**
     * Returns the type to export. Prometheus requires {@code _total} on counters and forbids it on
     * other types, so PD and etcd names that break this rule are exported as untyped.
     */
    private static String type(String name, Type type) {
        boolean single = type == Type.COUNTER || type == Type.GAUGE;
        boolean named = name.endsWith("_total") == (type == Type.COUNTER);
        return single && !named ? "untyped" : type.text;
    }

    /** Returns all metrics in the Prometheus text format, version 0.0.4. */
    public String scrape() {
        samplers.forEach(Runnable::run);
        StringBuilder out = new StringBuilder(8192);
        families.forEach((name, family) -> {
            int start = out.length();
            out.append("# HELP ").append(name).append(' ').append(family.help());
            out.append("\n# TYPE ").append(name).append(' ').append(type(name, family.type()));
            out.append('\n');
            int head = out.length();
            family.lines().scrape(name, out);
            if (out.length() == head) {
                // Omit a family that has no samples yet.
                out.setLength(start);
            }
        });
        return out.toString();
    }

    /** Writes one sample. {@code labels} is formatted by {@link Labels} and may be empty. */
    static void line(StringBuilder out, String name, String labels, double value) {
        out.append(name);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(number(value)).append('\n');
    }

    static String number(double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        if (value == (long) value) {
            return Long.toString((long) value);
        }
        return new BigDecimal(String.valueOf(value)).stripTrailingZeros().toPlainString();
    }
}
