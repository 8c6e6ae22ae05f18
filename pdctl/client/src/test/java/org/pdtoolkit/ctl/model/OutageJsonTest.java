package org.pdtoolkit.ctl.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageVerdict;

class OutageJsonTest {
    /** The largest unsigned id. */
    private static final long LARGE = -1;

    @Test
    void parsesTheVerdictThatTheServerWrites() {
        OutageVerdict.Problem problem =
                new OutageVerdict.Problem(
                        "a_newer_cause",
                        "text",
                        3,
                        List.of(4L),
                        List.of(new OutageVerdict.Example(LARGE, "peers")));
        OutageVerdict verdict =
                new OutageVerdict(
                        List.of(1L, LARGE),
                        9,
                        5,
                        List.of(problem),
                        List.of(2L),
                        "async",
                        true,
                        List.of("a warning"));

        assertEquals(
                verdict,
                Json.convert(OutageApi.Verdict.class, OutageApi.Verdict.of(verdict)).verdict());
    }

    @Test
    void parsesTheToleranceThatTheServerWrites() {
        List<FaultTolerance.Risk> risks = List.of(new FaultTolerance.Risk("z1", 5, 4));
        FaultTolerance tolerance =
                new FaultTolerance(
                        9,
                        1,
                        2,
                        3,
                        List.of(new FaultTolerance.Level("zone", 6, 1, risks, List.of(LARGE))));

        assertEquals(
                tolerance,
                Json.convert(OutageApi.Tolerance.class, OutageApi.Tolerance.of(tolerance))
                        .tolerance());
    }

    @Test
    void aResponseWithoutAVerdictIsNoYes() {
        assertThrows(CtlException.class, () -> Json.read(OutageApi.OK_TO_STOP, "{}"));
    }
}
