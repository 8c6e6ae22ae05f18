package org.pdtoolkit.schedule.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreKindTest {
    @ParameterizedTest
    @CsvSource({
        "'', '', TIKV, tikv",
        "tikv, write, TIKV, tikv",
        "tiflash, '', TIFLASH, tiflash",
        "tiflash, write, TIFLASH_WRITE, tiflash",
        "tiflash_compute, '', TIFLASH_COMPUTE, tiflash_compute"
    })
    void theLabelsDecideTheKind(String engine, String role, StoreKind kind, String selector) {
        StoreInfo store = StoreInfo.of(1, "a", Map.of("Engine", engine, "engine_role", role));
        assertEquals(kind, store.kind());
        assertEquals(selector, store.selectorLabel("engine"));
        assertEquals(selector, kind.engine());
        assertEquals("", store.selectorLabel("zone"));
    }
}
