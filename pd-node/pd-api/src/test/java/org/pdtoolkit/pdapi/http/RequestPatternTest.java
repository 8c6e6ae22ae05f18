package org.pdtoolkit.pdapi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.record.LabelFormat;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.ApiException;

/**
 * Tests the limits on regular expressions in requests. The timeout is not a performance check; it
 * stops a match that would otherwise run for years.
 */
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequestPatternTest {
    private static String refusal(String regex) {
        return assertThrows(ApiException.class, () -> RequestPattern.compile(regex)).getMessage();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            textBlock =
                    """
                    g[ab] xgbx true
                    ^TiDB_DDL_\\d+$ TiDB_DDL_17x false
                    (?i)ZONE my-zone true
                    (?i)[\\x{4e00}-\\x{9fff}]\\pL{1,64} 区域 true
                    (?i)[a-zв]k \u1c80\u1c80 false
                    (?i)в \u1c80a false
                    ^[[:xdigit:]]{8}(-\\w{4}){3}-\\w{12}$ 01234567-89ab-cdef-0123-456789abcdef true
                    a{1000} a false
                    """)
    void matchesAnyPartAsGoDoes(String regex, String input, boolean matches) {
        assertEquals(matches, RequestPattern.compile(regex).test(input));
    }

    @Test
    void doesNotBacktrack() {
        String id = "TiDB_DDL_" + "1234567890".repeat(400) + "-x";
        assertFalse(RequestPattern.compile("^(\\w+_?)*(.*\\d){12}$").test(id));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(a{1,1000}[)]){1000,}",
                "(a{1000}\\)\\Q)\\E[])][[:alpha:])]){1000}",
                "a{1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}",
                "(((((((((((((a{2}){2}){2}){2}){2}){2}){2}){2}){2}){2}){2}){2}){2}){2}",
                "(?i)[\\x{2000}-\\x{ffff}\\x{2000}-\\x{ffff}\\x{2000}-\\x{ffff}]"
            })
    void refusesWhatExpandsTooFar(String regex) {
        assertTrue(refusal(regex).contains("expression too large"));
    }

    @Test
    void refusesLongDeepAndInvalidExpressions() {
        assertTrue(refusal("a".repeat(RequestPattern.CHARS_MAX + 1)).contains("4097 characters"));
        assertTrue(refusal("(".repeat(2_000) + ")".repeat(2_000)).contains("nests too deeply"));
        assertTrue(refusal("\\pL|".repeat(1_000)).contains("expression too large"));
        assertTrue(refusal("[").endsWith("error parsing regexp: missing closing ]: `[`"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(?i)\u1c80",
                "(?i:\\x{01c88})",
                "(?i)\\Q\u1c84\\E",
                "(?i)[\\x41-\\x{2000}]",
                "(?si)[^\\101-\u2000]"
            })
    void refusesCharactersThatTheLibraryCannotFold(String regex) {
        assertTrue(refusal(regex).contains("U+1C80 to U+1C88"));
    }

    @Test
    void boundsTheWorkOverAllNamesOfARequest() {
        RequestPattern pattern = RequestPattern.compile("x{1000}");
        String name = "a".repeat(1_000);
        ApiException refusal =
                assertThrows(
                        ApiException.class,
                        () -> IntStream.range(0, 1_000).forEach(i -> pattern.test(name)));
        assertTrue(refusal.getMessage().contains("expression too expensive"));
    }

    @Test
    void theMeasuredSizeBoundsTheCompiledProgram() {
        String tokens =
                "( ( ) ) ){9} ){0,9} {9} {2,} (?: (?s) (?P<n> [ ] [^ [: :] [:word:] - \\ \\Q \\E"
                        + " \\d \\x{41} \\x41 \\0 a a{9} . | * ? { } ,";
        List<String> parts = List.of(tokens.split(" ", -1));
        SplittableRandom random = new SplittableRandom(25);
        int valid = 0;
        for (int round = 0; round < 50_000; round++) {
            StringBuilder regex = new StringBuilder();
            random.ints(random.nextInt(1, 10), 0, parts.size())
                    .forEach(part -> regex.append(parts.get(part)));
            long size = PatternSize.of(regex.toString());
            try {
                int program = Pattern.compile(regex.toString()).programSize();
                assertTrue(program <= 3 * size + 3, () -> regex + ": " + program + " > " + size);
                valid++;
            } catch (PatternSyntaxException e) {
                refusal(regex.toString());
            }
        }
        assertTrue(valid > 5_000, "valid expressions: " + valid);
    }

    /**
     * Checks that a long input does not overflow the stack in the server's built-in patterns. They
     * use java.util.regex, which recurses for each repetition of a group.
     */
    @Test
    void fixedFormatsSurviveLongValues() {
        String letters = "a".repeat(1_000_000);
        assertThrows(ApiException.class, () -> LabelFormat.checkKey(letters + "-"));
        assertThrows(ApiException.class, () -> LabelFormat.checkValue(letters + "!"));
        assertThrows(
                IllegalArgumentException.class,
                () -> GoDuration.parseNanos("0." + "1".repeat(1_000_000) + "s"));
    }
}
