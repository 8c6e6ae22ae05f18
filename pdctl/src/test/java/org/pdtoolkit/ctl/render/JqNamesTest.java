package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.CtlException;

/** Checks that undefined names in a jq expression are found without running the expression. */
class JqNamesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                ".end.def | .. | .\"no such\" | .[1e3:2.5E-1]?",
                "{id: .store.id, name, if: 1, \"a b\": length, (keys[0]): 2}",
                "\"nosuch \\\" ) \\(length + (\"\\(keys) $x\" | length)) # $y\\\\\" | length",
                "length # nosuch \" (\n | tostring",
                "if . and true then null elif . or false then 1 else try error catch . end",
                "def f($n; g): $n + n + g; def h: def i: 1; i; f(1; h)",
                "map(def f: 1; def g(a; b): a; g(f; f))",
                "reduce .[] as [$a, {b: $b, $c}] (0; $a + $b + $c)",
                "foreach .[] as $x (0; . + $x; {$x})",
                "label $out | 1, break $out",
                "@base64 \"x\\(length)\" | @csv",
                "sub (\"a\"; \"b\"; \"g\")"
            })
    void acceptsDefinedNames(String expression) {
        assertDoesNotThrow(() -> new Jq(expression));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '%',
            textBlock =
                    """
                    .members[] | selct(.name)              % selct/1
                    if false then lenght else 1 end        % lenght/0
                    {id: lenght}                           % lenght/0
                    {(lenght): 1}                          % lenght/0
                    [1, lenght]                            % lenght/0
                    "a \\(1) b \\(lenght) c"               % lenght/0
                    map(1; 2)                              % map/2
                    def f(a): a; f                         % f/0
                    def f: lenght; f                       % lenght/0
                    . as $x | $y                           % $y
                    reduce .[] as $x (0; . + $y)           % $y
                    {$y}                                   % $y
                    @cvs                                   % @cvs/0
                    """)
    void rejectsAnUndefinedName(String expression, String name) {
        CtlException e = assertThrows(CtlException.class, () -> new Jq(expression));

        assertTrue(e.getMessage().endsWith("undefined function or variable " + name), e::toString);
    }
}
