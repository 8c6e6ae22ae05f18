package org.pdtoolkit.schedule.heat;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/** Cuts the key space at the range boundaries of several samples, so that they can be compared. */
public final class Overlay {
    /** Receives the pieces in key order. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Handles the piece from {@code start} to the start of the next one.
         *
         * @param regions an estimate that spreads the regions of a range evenly over its pieces
         * @param ranges for each sample, its range that covers the piece; valid only in this call
         */
        void visit(Bytes start, double regions, List<HeatRange> ranges);
    }

    private Overlay() {}

    /** Visits the pieces of samples that start at the same key. */
    public static void each(List<HeatSample> samples, Visitor visitor) {
        List<Bytes> keys = keys(samples);
        int count = samples.size();
        HeatRange[] current = new HeatRange[count];
        int[] nextRange = new int[count];
        int[] nextPiece = new int[count];
        double[] regionsPerPiece = new double[count];
        for (int piece = 0; piece < keys.size(); piece++) {
            double regions = 0;
            for (int i = 0; i < count; i++) {
                if (nextPiece[i] == piece) {
                    List<HeatRange> ranges = samples.get(i).ranges();
                    current[i] = ranges.get(nextRange[i]++);
                    nextPiece[i] =
                            nextRange[i] == ranges.size()
                                    ? keys.size()
                                    : Collections.binarySearch(
                                            keys, ranges.get(nextRange[i]).start());
                    regionsPerPiece[i] = (double) current[i].regions() / (nextPiece[i] - piece);
                }
                regions += regionsPerPiece[i];
            }
            visitor.visit(keys.get(piece), regions / count, Arrays.asList(current));
        }
    }

    /** Returns the start keys of all ranges, in order and without duplicates. */
    public static List<Bytes> keys(List<HeatSample> samples) {
        return samples.stream()
                .flatMap(sample -> sample.ranges().stream())
                .map(HeatRange::start)
                .distinct()
                .sorted()
                .toList();
    }
}
