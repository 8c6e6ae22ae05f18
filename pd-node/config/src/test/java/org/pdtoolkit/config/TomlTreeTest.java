package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TomlTreeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# a comment",
                "a = [0, -1, 0x1f, 1_000, 9223372036854775807, 18446744073709551615]",
                "a = [0.0, -0.0, 1.0, 0.80, 100.0, 1e3, 1e400, inf, -inf, nan]",
                "a = [true, false, '', 'é', 1979-05-27T07:32:00Z, 07:32:00]",
                "a.b = {c = [], 'd.e' = {}}\n[[f]]\ng = [[1], [2]]\n[[f]]\n[h]"
            })
    void readsWhatTheMapperReads(String text) throws IOException {
        JsonNode expected = new TomlMapper().readTree(text);
        assertEquals(expected.toString(), TomlTree.read(text).toString());
        assertEquals(ConfigFile.toJava(expected), ConfigFile.toJava(TomlTree.read(text)));
    }

    @Test
    void rejectsNestingThatWouldOverflowTheStack() {
        assertThrows(JacksonException.class, () -> TomlTree.read("a.".repeat(100_000) + "a = 1"));
    }
}
