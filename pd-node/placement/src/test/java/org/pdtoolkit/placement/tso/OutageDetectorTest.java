package org.pdtoolkit.placement.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageDetectorTest {
    /** A step is the state's first letter and the milliseconds for which it lasts; P is a pause. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    S500 U800 S500        |
                    S500 P800 S500        |
                    S500 U2000 S500       | 2100 its quorum or its disk did not respond
                    S500 P20000 S500      | 20100 its process was paused
                    S500 P20000 U300 S100 | 20400 its process was paused
                    S500 E1500 S100       | 1600 it could not persist their upper bound
                    S500 E1500 N100       | 1500 it could not persist their upper bound
                    # The record of the next election shows these.
                    S500 P20000 U200 N100 |
                    S500 U2000 N5000 S100 |
                    N500 P20000 S100      |
                    """)
    void reportsEachPeriodOfOverASecondOnce(String steps, String expected) {
        OutageDetector detector = new OutageDetector();
        List<String> found = new ArrayList<>();
        long now = 1_000_000;
        for (String step : steps.split(" ", -1)) {
            long end = now + Long.parseLong(step.substring(1));
            for (OutageDetector.State state : OutageDetector.State.values()) {
                for (;
                        state.name().charAt(0) == step.charAt(0) && now < end;
                        now += OutageDetector.CHECK_MILLIS) {
                    detector.check(state, now)
                            .ifPresent(outage -> found.add(outage.millis() + " " + outage.cause()));
                }
            }
            now = end;
        }
        assertEquals(expected == null ? List.of() : List.of(expected), found);
    }
}
