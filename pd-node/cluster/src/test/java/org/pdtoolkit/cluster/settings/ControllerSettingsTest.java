package org.pdtoolkit.cluster.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.wire.ApiException;

/** Changes to the resource controller's settings. The expected messages were recorded from PD. */
class ControllerSettingsTest {
    private final MemoryKv kv = new MemoryKv();
    private final ControllerSettings settings = new ControllerSettings(kv);

    private static String failure(CompletableFuture<?> change) {
        return assertThrows(CompletionException.class, change::join).getCause().getMessage();
    }

    @Test
    void nestedSettingsAreSetByBareName() {
        assertEquals(ControllerSettings.defaults(), settings.read().join());
        settings.set(Map.of("ltb-max-wait-duration", "10s", "read-base-cost", 2L)).join();
        Map<String, Object> now = settings.read().join();
        assertEquals("10s", now.get("ltb-max-wait-duration"));
        assertEquals(2L, ((Map<?, ?>) now.get("request-unit")).get("read-base-cost"));
        assertEquals("1s", now.get("ltb-token-rpc-max-delay"), "as it was");
    }

    @Test
    void anInvalidValueChangesNothing() {
        assertEquals(
                "config item nosuch not found",
                failure(settings.set(Map.of("read-base-cost", 2L, "nosuch", 1L))));
        assertEquals(
                "time: invalid duration \"x\"",
                failure(settings.set(Map.of("ltb-max-wait-duration", "x"))));
        assertEquals(ControllerSettings.defaults(), settings.read().join());
    }

    @Test
    void postConfigAcceptsOnlyTopLevelSettings() {
        assertEquals(
                "push-metrics-address",
                ControllerSettings.topLevel(List.of("controller", "push-metrics-address")));
        List<String> part = List.of("controller", "request-unit", "read-base-cost");
        assertEquals(
                "can't update controller child item read-base-cost, only top-level items are"
                        + " allowed",
                assertThrows(ApiException.class, () -> ControllerSettings.topLevel(part))
                        .getMessage());
    }
}
