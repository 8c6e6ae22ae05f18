package org.pdtoolkit.ctl.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the events that stand in for the history of a server that keeps none. */
class OperatorRecordsTest {
    @ParameterizedTest
    @CsvSource({
        "transfer leader: store 1 to 22, 1 22",
        "mv peer: store [1 3] to [4 5], 1 3 4 5",
        "rm peer: store [3], 3",
        "merge: region 7 to 9, ''"
    })
    void anOperatorHasTheStoresOfItsDescription(String brief, String stores) {
        String record = "a {" + brief + "} (kind:region, region:7(1, 1)) finished";

        assertEquals(stores, String.join(" ", OperatorRecords.event(record).stores()));
    }
}
