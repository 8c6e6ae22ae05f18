package org.pdtoolkit.tests.golden;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeviationsTest {
    private final Deviations deviations =
            new Deviations(
                    "http",
                    List.of("a-1 intended", "http:a-2 sometimes slow", "ctl:a-3 only in pdctl"));

    @Test
    void listedDifferencesAndUnlistedMatchesPass() {
        assertEquals(List.of(), deviations.check(Map.of("a-1", "x", "a-2", "x", "a-3", "")));
    }

    @Test
    void aDifferenceThatIsListedOnlyForAnotherSetFails() {
        assertEquals(
                List.of("a-3 differs from the recording: x"), deviations.check(Map.of("a-3", "x")));
    }

    @Test
    void aListedCaseThatMatchesFailsUnlessItDependsOnTiming() {
        assertEquals(
                List.of("a-1 matches the recording; remove it from the deviations"),
                deviations.check(Map.of("a-1", "", "a-2", "")));
    }

    @Test
    void aDeviationOnStandardErrorExcusesNothingElse() {
        Deviations notes = new Deviations("ctl", List.of("a-1 stderr only: a note"));

        assertEquals(List.of(), notes.check(Map.of("a-1", "title\nstderr: x\n y")));
        assertEquals(1, notes.check(Map.of("a-1", "title\nexit code 1\nstderr: x")).size());
    }

    @Test
    void aDeviationNeedsAReason() {
        assertThrows(IllegalArgumentException.class, () -> new Deviations("http", List.of("a-1")));
    }
}
