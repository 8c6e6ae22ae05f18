package org.pdtoolkit.placement.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.Voting;

class ElectionRecordsTest {
    private static final long MINUTE = 60_000;

    private static PdLeadership.Election election(
            long minute, String leader, String previous, String cause) {
        return new PdLeadership.Election(
                minute * MINUTE, 1, leader, previous, cause, 0, 0, 0, Voting.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "gone, 2, 2",
        "handed over: disk stalled, 2, 2",
        "handed over: transfer requested, 2, 1",
        "stopped, 2, 1",
        "gone, 45, 1"
    })
    void aPlannedChangeOrALongPeriodEndsASeriesOfFailures(
            String earlierCause, long lastPeriodMinutes, int failures) {
        long end = 3 + lastPeriodMinutes;
        List<PdLeadership.Election> history =
                List.of(
                        election(end, "pd1", "pd3", "gone"),
                        election(3, "pd3", "pd1", "handed over: leader priority"),
                        election(2, "pd1", "pd3", earlierCause),
                        election(1, "pd3", "", "first election"));

        assertEquals(failures, LeaderFailures.inARow("pd3", history, end * MINUTE));
        assertEquals(0, LeaderFailures.inARow("pd1", history, end * MINUTE));
        assertEquals(0, LeaderFailures.inARow("pd3", history, (end + 25 * 60) * MINUTE));
    }

    @Test
    void anyNameSurvivesAndNoTabIsStored() {
        String name = "a b\t%20\nc%";
        Voting.Vote vote = new Voting.Vote(name, "no response", "", 3);
        Voting voting =
                new Voting(7, List.of(new Voting.Round(name, "vote", 4, 9, List.of(vote))), 2);

        Bytes stored = ElectionRounds.encode(voting);

        assertEquals(voting, ElectionRounds.decode(stored));
        assertFalse(stored.toUtf8().contains("\t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "a b", "1 2\n", "1 2\na b c d", "1 2\na b 1 2 c"})
    void aMalformedValueHasNoRounds(String value) {
        assertEquals(Voting.NONE, ElectionRounds.decode(Bytes.utf8(value)));
    }
}
