package org.pdtoolkit.schedule.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HullAverageTest {
    @Test
    void theAverageOfAConstantIsThatConstant() {
        HullAverage average = new HullAverage(60);
        assertEquals(0, average.get());
        for (int i = 0; i < 200; i++) {
            average.add(7);
            assertEquals(7, average.get(), 1e-9);
        }
    }

    @Test
    void followsAStepChangeGraduallyWithinTheWindow() {
        HullAverage average = new HullAverage(60);
        for (int i = 0; i < 60; i++) {
            average.add(100);
        }
        average.add(200);
        assertTrue(average.get() < 103, "one heartbeat moved it to " + average.get());
        for (int i = 0; i < 66; i++) {
            average.add(200);
        }
        assertEquals(200, average.get(), 1e-9);
    }
}
