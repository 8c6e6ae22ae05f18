package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SparklineTest {
    private final Sparkline rising = new Sparkline(new double[] {10, 20, Double.NaN, 30});

    @Test
    void scalesFromTheLowestToTheHighestValueAndLeavesGaps() {
        assertEquals(List.of("▁▄ ▆"), rising.rows(1, Colors.NONE));
        assertEquals(List.of("   ▆", "▁█ █"), rising.rows(2, Colors.NONE));
        assertEquals(List.of("_- ="), rising.rows(1, Colors.of(Map.of(), false, false)));
    }

    @Test
    void aConstantSeriesIsAThinLine() {
        assertEquals(List.of("  ", "▁▁"), new Sparkline(new double[] {7, 7}).rows(2, Colors.NONE));
        assertEquals(Double.NaN, new Sparkline(new double[] {Double.NaN}).max());
    }
}
