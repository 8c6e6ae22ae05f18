package org.pdtoolkit.net.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.wire.JsonTree;

class ExtremeJsonTest {
    private static Object parse(String json) {
        return JsonTree.parseRequest(json.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Checks that NaN and infinity do not produce invalid JSON. A store may report them in its
     * slow-trend statistics, which appear in every store list response.
     */
    @Test
    void aResponseWithNanOrInfinityIsValidJson() {
        List<Double> values =
                List.of(Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);
        BigDecimal largest = BigDecimal.valueOf(Double.MAX_VALUE);
        assertEquals(
                List.of(0L, largest, largest.negate()),
                JsonTree.parseRequest(HttpResponses.tree(200, values).body()));
    }

    @Test
    void aNumberThatUnderflowsIsZeroWithASmallScale() {
        assertEquals(
                List.of(new BigDecimal("0.0"), new BigDecimal("0.0")),
                parse("[1e-999999999,0e999999999]"));
    }

    @Test
    void unpairedSurrogatesOfARequestAreReplaced() {
        assertEquals(
                List.of("a\ufffd", "\ud83d\ude00"), parse("[\"a\\ud800\",\"\\ud83d\\ude00\"]"));
    }
}
