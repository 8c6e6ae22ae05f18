package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.doctor.CheckDescriptions;

/** Tests {@code --check}, {@code --skip} and {@code --strict} of {@code doctor}. */
class DoctorSelectionTest extends DoctorFixture {
    private static String verdicts(Cli cli) {
        return ((List<?>) Json.parse(cli.out()))
                .stream()
                        .map(one -> Trees.text(one, "check") + " " + Trees.text(one, "verdict"))
                        .collect(Collectors.joining(", "));
    }

    @Test
    void everyDescribedCheckCanBeSelected() {
        assertEquals(CheckDescriptions.all().keySet(), Set.copyOf(CheckDescriptions.selectable()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --check quorum,regions --strict            | 0 | quorum ok, regions ok
                    --check quorum --check space               | 0 | quorum ok, space warning
                    --check space --strict                     | 9 | space warning
                    --check quorum,space --skip space --strict | 0 | quorum ok
                    --check stores                             | 9 | stores failed
                    --check sites --strict                     | 0 | sites ok
                    """)
    void onlyTheSelectedChecksDecide(String flags, int exit, String expected) {
        stores("Up", "Up", "Up 10GiB", "Disconnected");

        Cli cli = doctor(flags.split(" ", -1));

        assertEquals(expected, verdicts(cli));
        assertEquals(exit, cli.exit(), cli.err());
    }

    @Test
    void aSkippedCheckDoesNotFailTheOthers() {
        stores("Up", "Up", "Up", "Disconnected");

        Cli cli = doctor("--skip", "stores");

        assertEquals(0, cli.exit(), cli.out());
        assertFalse(verdicts(cli).contains("stores"), cli.out());
        assertTrue(verdicts(cli).contains("regions ok"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "stores?state=0&state=1&state=2, regions",
        "stores?state=0&state=1&state=2, sites",
        "stores/fault-tolerance, labels",
        "/metrics, disk",
        "/metrics, quota",
        "members, gc",
        "members, versions",
        "members, maintenance"
    })
    void aCheckThatCouldNotRunDoesNotPass(String broken, String check) {
        responses.put(broken, "500 'broken'");

        Cli cli = doctor("--check", check, "--strict", "--timeout", "300ms");

        assertEquals(check + " warning", verdicts(cli));
        assertEquals(9, cli.exit());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    --check qourum           | did you mean 'quorum'?
                    --skip disk,xyz          | unknown check 'xyz' in --skip
                    --check gc,              | the checks are histories, ports
                    --check gc --skip gc     | leaves no check
                    """)
    void aWrongSelectionIsAUsageError(String flags, String message) {
        Cli cli = doctor(flags.split(" ", -1));

        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains(message), cli.err());
    }

    @ParameterizedTest
    @CsvSource({"3, 'stores failed, regions ok'", "[23], 'stores failed, regions failed'"})
    void aStalledStoreHasNoVote(String ids, String expected) {
        responses.compute(
                "stores?state=0&state=1&state=2",
                (path, json) ->
                        json.replaceAll(
                                "'id':" + ids + ",[^}]*},'status':\\{",
                                "$0'is_busy':true,'slow_score':100,"));

        assertEquals(expected, verdicts(doctor("--check", "stores,regions")));
    }
}
