package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the records of a jq expression do not depend on the number of its results. */
class JqIterationTest {
    private static final String ONE = "{\"s\":[{\"id\":1,\"a\":\"x\"}]}";

    private static String shown(Format format, String expression) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console =
                new Console(InputStream.nullInputStream(), out, out, Map.of(), Console.Tty.NONE);
        new Output(console, format, expression, format == Format.TABLE, null).show(View.body(ONE));
        return out.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".s[] | [.id, .a]",
                ".s | .[]? | [.id, .a]",
                ".[\"s\"][ ] | select(.id == 1) | [.id, .a]",
                ".s[] as $s | [$s.id, $s.a]",
                ".s[] as {id: $i, a: $a} | [$i, $a]",
                "(.s[] | [.id, .a])",
                ".s | map([.id, .a])[]",
                "[.s[] | [.id, .a]] | .[]",
                "limit(5; .s[]) | [.id, .a]",
                ".. | objects | select(.id) | [.id, .a]",
                ".s[range(.s | length)] | [.id, .a]",
                ".s[0], .s[1] | values | [.id, .a]",
                "{o: .s[]} | [.o.id, .o.a]",
                "def rows: .s[]; rows | [.id, .a]",
                "def row(f): f | [.id, .a]; row(.s[])",
                "if .s then .s[] | [.id, .a] else empty end",
                "foreach .s[] as $s (0; 1; [$s.id, $s.a])",
                "\"\\(.s[].a)\" | [1, .]",
                ".s[] | .id |= . | [.id, .a]"
            })
    void anIterationHasARecordForEachResult(String expression) {
        assertEquals("1\tx\n", shown(Format.TSV, expression));
        assertEquals("[1,\"x\"]\n", shown(Format.JSONL, expression));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[.s[] | .id, .a]",
                ".s | map(.id, .a)",
                ".s[0] | [.id, .a]",
                "first(.s[]) | [.id, .a]",
                "[.s[].id] + [.s[].a] # .[]",
                "(.none // []) + [1, \"x\"]",
                "if .none then [] else [1, \"x\"] end",
                "{range: 1, b: \"x\"} | [.range, .b]",
                "reduce .s[] as $s ([]; . + [$s.id, $s.a])",
                ".s[].a |= . | .s[].id = 1 | [.s[0][]]",
                "def rows: .s[]; [rows | .id, .a]",
                "\".[], \\(1)\" | [1, \"x\"]"
            })
    void oneListHasALineForEachItem(String expression) {
        assertEquals("1\nx\n", shown(Format.TSV, expression));
    }

    @Test
    void aSingleObjectIsARowOfATable() {
        assertEquals("ID  A\n1   x\n", shown(Format.TABLE, ".s[]"));
    }
}
