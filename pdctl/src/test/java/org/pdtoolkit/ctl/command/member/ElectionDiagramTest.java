package org.pdtoolkit.ctl.command.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.Abbreviated;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;

class ElectionDiagramTest {
    private static final String ROUND =
            """
            {"candidate": "%s", "kind": "%s", "term": 4, "before_ms": %d, "votes": [
              {"voter": "pd1", "result": "no response"},
              {"voter": "%s", "result": "%s", "reason": "%s"}]}
            """;

    private static Election election(String... rounds) {
        return Abbreviated.read(
                Election.class,
                """
                {"time": "2026-03-01T10:00:00Z", "term": 4, "leader": "pd3",
                 "previous_leader": "pd1", "cause": "gone", "detection_ms": 750,
                 "leaderless_ms": 300, "claim_ms": 20, "prepare_ms": 10, "rounds": [%s]}
                """
                        .formatted(String.join(",", rounds)));
    }

    @Test
    void aFailedRoundAndItsReasonAreShown() {
        Election election =
                election(
                        ROUND.formatted(
                                "pd2", "pre-vote", 330, "pd3", "refused", "its log is newer"),
                        ROUND.formatted("pd3", "pre-vote", 32, "pd2", "granted", ""),
                        ROUND.formatted("pd3", "vote", 30, "pd2", "granted", ""));

        assertEquals(
                """
                     0 ms       750 ms     1048 ms    1050 ms    1070 ms    1080 ms
                                pre-vote   pre-vote   vote       leader key timestamps
                pd1  last heard─silent─────silent─────silent───────────────────────────
                pd2  ───────────campaigns──granted────granted──────────────────────────
                pd3  ───────────refused────campaigns──campaigns──holds it───serves─────
                """,
                ElectionDiagram.draw(election, 80, Colors.NONE));
        assertEquals(
                "pd2 asked for pre-votes in term 4: pd1 did not respond, pd3 refused (its log is"
                        + " newer).",
                LeaderReasons.why(election).get(1));
    }

    @Test
    void manyRoundsAndHostileNamesFitEightyColumns() {
        String name = "\\u001b[2J" + "long-name".repeat(9);
        String[] rounds = new String[16];
        Arrays.fill(rounds, ROUND.formatted(name, "pre-vote", 99_000, "pd3", "withheld", ""));

        String text = ElectionDiagram.draw(election(rounds), 80, Colors.NONE);

        assertTrue(text.lines().allMatch(line -> SafeText.width(line) <= 80), text);
        assertEquals(3, text.split("campaigns", -1).length - 1, text);
        assertTrue(text.contains("14 times"), text);
        assertFalse(text.contains("\u001b"), text);
    }
}
