package org.pdtoolkit.schedule.hot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentRatesTest {
    /**
     * Each heartbeat in {@code reports} is written as amount/seconds: its total load and the period
     * that it covers.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    REPORTS                                | RATE
                    90/9                                   | 0
                    90/9 10/1                              | 10
                    100/10                                 | 10
                    100/10 200/10                          | 15
                    100/10 200/10 900/10                   | 20
                    100/10 100/10 100/10 900/10 900/10     | 10
                    # the sixth pushes the first one out
                    100/10 100/10 100/10 900/10 900/10 900/10 | 90
                    # half of the older report lies in the last ten seconds
                    300/10 100/5                           | 27.5
                    1200/20                                | 60
                    """)
    void spikesDoNotCount(String reports, double rate) {
        RecentRates rates = new RecentRates(10);
        for (String report : reports.split(" ")) {
            String[] parts = report.split("/");
            Loads amounts = new Loads(Double.parseDouble(parts[0]), 0, 0, 0);
            rates.add(amounts, Long.parseLong(parts[1]));
        }
        assertEquals(rate, rates.get().bytes(), 1e-9);
        assertEquals(0, rates.get().keys());
    }
}
