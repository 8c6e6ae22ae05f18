package org.pdtoolkit.schedule.hot;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * One load value per {@link Dimension}: either rates per second or totals over an interval.
 *
 * @param cpu the CPU usage in percent of a core; for totals, that percentage multiplied by the
 *     interval in seconds
 */
public record Loads(double bytes, double keys, double queries, double cpu) {
    public static final Loads NONE = new Loads(0, 0, 0, 0);

    public double of(Dimension dimension) {
        return switch (dimension) {
            case BYTE -> bytes;
            case KEY -> keys;
            case QUERY -> queries;
            case CPU -> cpu;
        };
    }

    public Loads plus(Loads other) {
        return new Loads(
                bytes + other.bytes, keys + other.keys, queries + other.queries, cpu + other.cpu);
    }

    public Loads minus(Loads other) {
        return plus(other.times(-1));
    }

    public Loads times(double factor) {
        return new Loads(bytes * factor, keys * factor, queries * factor, cpu * factor);
    }

    /** Returns the minimum in each dimension. */
    public Loads min(Loads other) {
        return with(other, Math::min);
    }

    /** Returns the maximum in each dimension. */
    public Loads max(Loads other) {
        return with(other, Math::max);
    }

    public Loads with(Loads other, DoubleBinaryOperator operation) {
        return new Loads(
                operation.applyAsDouble(bytes, other.bytes),
                operation.applyAsDouble(keys, other.keys),
                operation.applyAsDouble(queries, other.queries),
                operation.applyAsDouble(cpu, other.cpu));
    }

    public Loads each(DoubleUnaryOperator operation) {
        return new Loads(
                operation.applyAsDouble(bytes),
                operation.applyAsDouble(keys),
                operation.applyAsDouble(queries),
                operation.applyAsDouble(cpu));
    }

    /** Returns whether this load reaches the threshold in any dimension. */
    boolean reaches(Loads threshold) {
        return bytes >= threshold.bytes
                || keys >= threshold.keys
                || queries >= threshold.queries
                || cpu >= threshold.cpu;
    }

    /** Returns the highest ratio of this load to {@code unit} in any dimension. */
    double times(Loads unit) {
        return Math.max(
                Math.max(bytes / unit.bytes, keys / unit.keys),
                Math.max(queries / unit.queries, cpu / unit.cpu));
    }
}
