package org.pdtoolkit.net.observe;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Named figures of the node. A figure is a supplier that is asked when somebody scrapes, or
 * something that its owner records in; nothing is kept here.
 *
 * <p>Thread: any. Suppliers are called on the scraping thread, must not block and may be called at
 * the same time.
 */
public final class MetricRegistry {
    private enum Type {
        GAUGE,
        COUNTER,
        SUMMARY,
        HISTOGRAM;

        private final String text = name().toLowerCase(Locale.ROOT);
    }

    /** Writes all lines of one name. */
    private interface Lines {
        void scrape(String name, StringBuilder out);
    }

    private record Family(Type type, String help, Lines lines) {}

    /** Single figures of one name by what follows it: the part of a summary, and labels. */
    private static final class Figures implements Lines {
        private final Map<String, DoubleSupplier> byRest = new ConcurrentSkipListMap<>();

        @Override
        public void scrape(String name, StringBuilder out) {
            byRest.forEach((rest, value) -> line(out, name + rest, "", value.getAsDouble()));
        }
    }

    private final Map<String, Family> families = new ConcurrentSkipListMap<>();

    /** Adds a figure that goes up and down. */
    public MetricRegistry gauge(String name, String help, DoubleSupplier value) {
        return gauge(name, help, Map.of(), value);
    }

    public MetricRegistry gauge(
            String name, String help, Map<String, String> labels, DoubleSupplier value) {
        return add(name, Type.GAUGE, help, rest(labels), value);
    }

    /**
     * Adds figures that go up and down and whose labels come and go.
     *
     * @param readings those of {@code name} among them
     */
    public MetricRegistry gauges(String name, String help, Supplier<Readings> readings) {
        return add(name, Type.GAUGE, help, (as, out) -> readings.get().scrape(as, out));
    }

    /** Adds a figure that only grows; its name ends in {@code _total} unless PD or etcd's. */
    public MetricRegistry counter(String name, String help, DoubleSupplier value) {
        return counter(name, help, Map.of(), value);
    }

    public MetricRegistry counter(
            String name, String help, Map<String, String> labels, DoubleSupplier value) {
        return add(name, Type.COUNTER, help, rest(labels), value);
    }

    /** Adds how often something happened and what it came to. */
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

    /** Registers counters that are kept elsewhere and read at each scrape. */
    public MetricRegistry counters(String name, String help, Supplier<Readings> readings) {
        return add(name, Type.COUNTER, help, (as, out) -> readings.get().scrape(as, out));
    }

    /** Adds durations or sizes; the name of durations ends in {@code _seconds}. */
    public MetricRegistry histogram(String name, String help, Histogram histogram) {
        return add(name, Type.HISTOGRAM, help, (as, out) -> histogram.scrape(as, "", out));
    }

    public MetricRegistry histograms(String name, String help, Histograms histograms) {
        return add(name, Type.HISTOGRAM, help, histograms::scrape);
    }

    private MetricRegistry add(String name, Type type, String help, Lines lines) {
        if (families.putIfAbsent(name, new Family(type, help, lines)) != null) {
            throw new IllegalArgumentException(name + " is registered twice");
        }
        return this;
    }

    private MetricRegistry add(
            String name, Type type, String help, String rest, DoubleSupplier value) {
        Family family =
                families.computeIfAbsent(name, absent -> new Family(type, help, new Figures()));
        if (family.type() != type || !(family.lines() instanceof Figures figures)) {
            throw new IllegalArgumentException(name + " is registered as " + family.type());
        }
        if (figures.byRest.putIfAbsent(rest, value) != null) {
            throw new IllegalArgumentException(name + rest + " is registered twice");
        }
        return this;
    }

    /**
     * Prometheus wants {@code _total} on counters and on nothing else. Names of PD and etcd that
     * say otherwise stay, without a type.
     */
    private static String type(String name, Type type) {
        boolean single = type == Type.COUNTER || type == Type.GAUGE;
        boolean named = name.endsWith("_total") == (type == Type.COUNTER);
        return single && !named ? "untyped" : type.text;
    }

    /** All figures in the Prometheus text format, version 0.0.4. */
    public String scrape() {
        StringBuilder out = new StringBuilder(8192);
        families.forEach(
                (name, family) -> {
                    int start = out.length();
                    out.append("# HELP ").append(name).append(' ').append(family.help());
                    out.append("\n# TYPE ")
                            .append(name)
                            .append(' ')
                            .append(type(name, family.type()));
                    out.append('\n');
                    int head = out.length();
                    family.lines().scrape(name, out);
                    if (out.length() == head) {
                        // Nothing has occurred yet.
                        out.setLength(start);
                    }
                });
        return out.toString();
    }

    /**
     * @param labels see {@link Labels}; may be empty
     */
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
