package org.pdtoolkit.tools.simulator;

import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.tools.simulator.BalanceCases.Measure;
import org.pdtoolkit.tools.simulator.BalanceTrial.Shape;

/** Runs one of the {@link BalanceCases} for {@code scripts/bench/run balance}. */
public final class BalanceBench {
    private BalanceBench() {}

    /**
     * Prints one line per measure, with its name, its minimum and its value between tabs.
     *
     * @param args a client URL or "virtual", the case, the number of stores or 0, the seed, and
     *     whether there are unequal regions and TiFlash stores
     */
    public static void main(String[] args) {
        long seed = Long.parseLong(args[3]);
        Shape shape =
                new Shape(
                        Integer.parseInt(args[2]),
                        Boolean.parseBoolean(args[4]),
                        Boolean.parseBoolean(args[5]));
        try (TrialServer pd =
                args[0].equals("virtual") ? new VirtualServer(seed) : new LiveServer(args[0])) {
            Map<String, Measure> measures = BalanceCases.run(args[1], pd, shape, seed);
            measures.forEach((name, measure) ->
                    System.out.println(
                            String.join(
                                    "\t",
                                    name,
                                    format(measure.minimum()),
                                    format(measure.value()))));
        }
    }

    private static String format(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        boolean whole = value >= 100 || value == Math.rint(value);
        return String.format(Locale.ROOT, whole ? "%.0f" : value < 10 ? "%.2f" : "%.1f", value);
    }
}
