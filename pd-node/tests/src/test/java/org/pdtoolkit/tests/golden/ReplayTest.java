package org.pdtoolkit.tests.golden;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayTest {
    /** The differences are in the formats of the three players. A tilde separates lines. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            true  | answer: expected 7, got "not leader"
            false | answer: expected "not leader", got 7
            false | answer: expected 7, got 8
            true  | no command within 90 s
            true  | body: "redirect finds no leader" instead of "ok"
            false | body: "ok" instead of "redirect finds no leader"
            true  | exit: still running after 60 s
            true  | --- expected stderr~+++ observed stderr~-OK~+context deadline exceeded
            false | --- expected stderr~+++ observed stderr~-context deadline exceeded~+OK
            false | --- expected stdout~+++ observed stdout~ request timed out~-1~+2
            false | the player did not finish:~  raise TimeoutError~KeyError: 'leader'
            true  | the player did not finish:~timed out after 10 minutes
            """)
    void onlyATimeOutOrNotLeaderIsRepeated(boolean repeated, String difference) {
        assertEquals(repeated, result(difference.replace('~', '\n')).mayBeRepeated());
    }

    @Test
    void aTimeOutDoesNotExcuseAnEarlierDifference() {
        assertFalse(result("answer: expected 7, got 8", "timed out").mayBeRepeated());
    }

    @Test
    void aScenarioThatPassedIsNotRepeated() {
        assertFalse(result().mayBeRepeated());
    }

    private static Replay.Result result(String... problems) {
        return new Replay.Result(Map.of(), Map.of(), List.of(problems));
    }
}
