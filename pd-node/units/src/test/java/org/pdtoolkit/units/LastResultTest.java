package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastResultTest {
    @Test
    void computesAgainOnlyIfTheArgumentHasChanged() {
        List<String> computed = new ArrayList<>();
        LastResult<String, String> cache =
                new LastResult<>(argument -> {
                    computed.add(argument);
                    return "of " + argument;
                });
        for (String argument : Arrays.asList(null, null, "a", "a", "b", "a")) {
            assertEquals("of " + argument, cache.of(argument));
        }
        assertEquals(Arrays.asList(null, "a", "b", "a"), computed);
    }
}
