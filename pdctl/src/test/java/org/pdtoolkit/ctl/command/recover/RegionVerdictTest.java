package org.pdtoolkit.ctl.command.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.RecoveryProgress;
import org.pdtoolkit.ctl.model.UnregisteredStores;

class RegionVerdictTest {
    private static List<Long> ids(String text) {
        return text == null ? List.of() : Stream.of(text.split(" ")).map(Long::valueOf).toList();
    }

    /** Store 2 is a tombstone with peers. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
# progress | settled | lost | holes | silent | tracked | unregistered | connected
NONE     | true  | 0 | 1 | 3 | true  | 4 5 | 4 | REGISTER_STORES   |
NONE     | true  | 1 | 0 | 3 | true  | 4   | 4 | REGISTER_STORES   |
FAILED   | true  | 1 | 1 |   | true  | 4   | 4 | REGISTER_STORES   |
FINISHED | true  | 0 | 0 |   | true  | 4   | 4 | REGISTER_STORES   |
NONE     | true  | 0 | 1 | 3 | true  | 4   |   | REGISTER_STORES   | 2 3 4
NONE     | false | 0 | 1 | 3 | true  | 4   |   | REGISTER_STORES   |
NONE     | true  | 0 | 1 | 3 | true  |     |   | START_STORES      | 2 3
NONE     | true  | 0 | 1 | 3 | false |     |   | START_STORES      |
NONE     | true  | 1 | 1 | 3 | false |     |   | START_STORES      |
NONE     | true  | 1 | 0 | 3 | false |     |   | START_STORES      | 2 3
NONE     | false | 1 | 0 | 3 | true  |     |   | START_STORES      |
NONE     | true  | 1 | 0 |   | true  |     |   | RUN_AGAIN         | 2
NONE     | false | 1 | 0 |   | true  |     |   | RUN_AGAIN         |
FAILED   | true  | 0 | 1 |   | true  |     |   | RUN_AGAIN         | 2
RUNNING  | true  | 1 | 1 | 3 | true  | 4   | 4 | WAIT_FOR_RECOVERY |
NONE     | true  | 0 | 1 |   | true  |     |   | CONFIRM           |
""")
    void offersUnsafeRecoveryOnlyIfNoRunningStoreCanBeMissed(ArgumentsAccessor row) {
        RegionVerdict.Facts facts =
                new RegionVerdict.Facts(
                        row.get(0, RecoveryProgress.State.class),
                        row.getBoolean(1),
                        row.getLong(2),
                        row.getLong(3),
                        ids(row.getString(4)),
                        List.of(2L),
                        new UnregisteredStores(
                                row.getBoolean(5), ids(row.getString(6)), ids(row.getString(7))),
                        List.of());
        assertEquals(
                new RegionVerdict(row.get(8, RegionVerdict.Action.class), ids(row.getString(9))),
                RegionVerdict.decide(facts));
    }

    @Test
    void offersNoUnsafeRecoveryWhilePdRefusesOneOfTheStores() {
        RegionVerdict.Facts facts =
                new RegionVerdict.Facts(
                        RecoveryProgress.State.NONE,
                        true,
                        1,
                        0,
                        List.of(1L, 2L),
                        List.of(),
                        new UnregisteredStores(false, List.of(), List.of()),
                        List.of(2L));

        assertEquals(
                new RegionVerdict(RegionVerdict.Action.START_STORES, List.of()),
                RegionVerdict.decide(facts));
    }
}
