package org.pdtoolkit.tests.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CpuTimeListenerTest {
    @Test
    void countsTheProcessAndItsChildrenWhateverItsName() {
        String stat = "7 (a) b) S 1 7 7 0 -1 4194560 901 902 903 904 1000 200 30 4 20 0 19 0 55\n";

        assertEquals(1234, CpuTimeListener.ticks(stat));
    }
}
