package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The metrics of one member in the Prometheus text format.
 *
 * @param lines the sample lines, without comments
 */
public record Metrics(List<String> lines) {
    /** Reads the metrics of the member that the client connects to. */
    public static Metrics read(PdClient client) {
        List<String> lines = new ArrayList<>();
        for (String line : client.getLocal("get the metrics", "/metrics").body().split("\n")) {
            if (!line.startsWith("#")) {
                lines.add(line);
            }
        }
        return new Metrics(lines);
    }

    /**
     * Sums a metric over all matching series.
     *
     * @param with a substring that the series must contain; may be empty
     * @return the sum, or a negative number if no series matches
     */
    public double sum(String name, String with) {
        double sum = -1;
        for (String line : lines) {
            boolean named = line.startsWith(name + " ") || line.startsWith(name + "{");
            if (named && line.contains(with)) {
                sum = Math.max(0, sum) + value(line);
            }
        }
        return sum;
    }

    /**
     * Returns the upper bound of the histogram bucket that holds the quantile, or a negative number
     * if there are no observations.
     */
    public double quantile(String histogram, double share) {
        double wanted = sum(histogram + "_count", "") * share;
        if (wanted <= 0) {
            return -1;
        }
        String bucket = histogram + "_bucket{";
        for (String line : lines) {
            int bound = line.indexOf("le=\"");
            if (line.startsWith(bucket) && bound > 0 && value(line) >= wanted) {
                String text = line.substring(bound + 4, line.indexOf('"', bound + 4));
                return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
            }
        }
        return -1;
    }

    private static double value(String line) {
        try {
            return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
