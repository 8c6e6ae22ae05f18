package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HotZonesTest {
    private static final double MANY = 1e9;

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | HIGH | LOW | MOVED          | SCORES
                    H1 | 101  | 94  | 3 8            | 0 -2
                    H2 | 102  | 93  | 1 5 9 12       | 0 3 -1 -2
                    H3 | 120  | 75  | 1 10 22 27 50  | 0 2 3 1 -2
                    # up to what would turn the tables it is only worse, not much worse
                    H3 | 120  | 75  | 28.6 28.8 29.1 | 1 -1 -2
                    # what moves up is worse, unless it is nothing
                    H1 | 101  | 94  | -1 0           | -2 0
                    H2 | 102  | 93  | -1 -0.6 0      | -2 0 0
                    H3 | 120  | 75  | -1 0           | -2 0
                    """)
    void aMoveIsGoodWhenItMakesTwoStoresEven(
            String id, double high, double low, String moved, String scores) {
        HotMoveScorer zones = HotMoveScorer.first(0.95);
        StringBuilder found = new StringBuilder();
        for (String amount : moved.split(" ")) {
            found.append(zones.score(high, low, Double.parseDouble(amount), MANY, 0)).append(' ');
        }
        assertEquals(scores, found.toString().strip(), id);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TENTH | LEAST | MOVED | SCORE
                    1000  | 0     | 1     | 0
                    # where all hot peers are that small, they are worth moving
                    1     | 0     | 1     | 2
                    1000  | 2     | -1    | 0
                    1000  | 2     | -3    | -2
                    """)
    void negligibleLoadDependsOnTheOtherPeers(double tenth, double least, double moved, int score) {
        assertEquals(score, HotMoveScorer.first(0.95).score(120, 75, moved, tenth, least));
    }
}
