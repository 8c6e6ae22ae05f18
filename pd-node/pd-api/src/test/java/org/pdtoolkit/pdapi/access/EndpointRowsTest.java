package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a mistake in {@code endpoints.txt} is an error, not a row with fewer guards. */
class EndpointRowsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.B/C | admin",
                "a.B/C | admin | audit",
                "a.B/C | admin | write audited",
                "a.B/C | admin | read write",
                "a.B/C | root | write",
                "POST v1/b | admin | write",
                "GET v1/a/{other} | public | read | Repeats the first row"
            })
    void anInvalidRowIsNamed(String row) {
        List<String> lines = List.of("GET v1/a/{id} | reader | read | Shows a", row);

        IllegalStateException error =
                assertThrows(IllegalStateException.class, () -> new EndpointTable(lines));

        assertTrue(error.getMessage().contains(row), error.getMessage());
    }
}
