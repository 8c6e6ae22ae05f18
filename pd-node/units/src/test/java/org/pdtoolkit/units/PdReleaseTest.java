package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PdReleaseTest {
    @ParameterizedTest
    @CsvSource({
        "v6.5.0, true, false",
        "8.5.99, true, false",
        "v7.5.6-20250101-abc, true, false",
        "v6.1.7, false, false",
        "v8.4.0, false, false",
        "v9.0.0, false, true",
        "v9.1.0-alpha, false, false",
        "v9.0.0-beta.2.pre-5-gabc, false, true",
        "None, false, true"
    })
    void classifiesVersions(String version, boolean supported, boolean development) {
        assertEquals(
                supported, PdRelease.parse(version).filter(PdRelease::isSupported).isPresent());
        assertEquals(development, PdRelease.isDevelopmentBuild(version));
    }

    @Test
    void comparesPatchLevelsAsNumbers() {
        assertFalse(new PdRelease(8, 5, 4).hasScheduler("evict-stopping-store"));
        assertTrue(new PdRelease(8, 5, 10).hasScheduler("evict-stopping-store"));
    }
}
