package org.pdtoolkit.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.units.PlainTree;

/**
 * Converts between JSON and plain Java values: {@code Map<String, Object>} in document order,
 * {@code List<Object>}, {@code String}, {@code Boolean}, {@code Long}, {@code BigInteger}, {@code
 * BigDecimal} and null.
 */
public final class JsonTree {
    private static final int DEPTH_MAX = 64;
    private static final int REQUEST_STRING_CHARS_MAX = 1 << 20;

    private static final JsonFactory FACTORY =
            factory(StreamReadConstraints.DEFAULT_MAX_STRING_LEN);
    private static final JsonFactory REQUEST_FACTORY = factory(REQUEST_STRING_CHARS_MAX);

    /** Thrown if a request body exceeds a limit. The message is meant for the client. */
    public static final class LimitException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private LimitException(String message) {
            super(message, null, false, false);
        }
    }

    private final JsonParser parser;
    private final boolean request;

    private JsonTree(JsonParser parser, boolean request) {
        this.parser = parser;
        this.request = request;
    }

    private static JsonFactory factory(int stringCharsMax) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .streamReadConstraints(
                        StreamReadConstraints.builder()
                                .maxNestingDepth(DEPTH_MAX)
                                .maxStringLength(stringCharsMax)
                                .build())
                .build();
    }

    /**
     * Parses stored JSON.
     *
     * @throws IllegalArgumentException if the input is not exactly one JSON value
     */
    public static Object parse(Bytes json) {
        return parse(json.toArray(), false);
    }

    /**
     * Parses the body of a request. Unlike stored data, a request has limits on its strings and
     * numbers, and unpaired surrogates become U+FFFD, as in Go.
     *
     * @throws LimitException if the body exceeds a limit
     * @throws IllegalArgumentException if the body is not one JSON value
     */
    public static Object parseRequest(byte[] body) {
        try {
            return parse(body, true);
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof StreamConstraintsException limit) {
                // Strip the name of Jackson's setting from the end of its message.
                throw new LimitException(
                        "json: " + limit.getOriginalMessage().replaceAll(", from `.*`", ""));
            }
            throw e;
        }
    }

    private static Object parse(byte[] json, boolean request) {
        try (JsonParser parser = (request ? REQUEST_FACTORY : FACTORY).createParser(json)) {
            if (parser.nextToken() == null) {
                throw new IllegalArgumentException("empty JSON");
            }
            JsonTree scalars = new JsonTree(parser, request);
            Object value = PlainTree.read(parser, same -> scalars.scalar());
            if (parser.nextToken() != null) {
                throw new JsonParseException(
                        parser, "more than one JSON value", parser.currentTokenLocation());
            }
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    private Object scalar() throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_NUMBER_INT ->
                    parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                            ? finite(parser.getBigIntegerValue())
                            : (Object) parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> decimal();
            default -> string(parser.getText());
        };
    }

    private String string(String value) {
        for (int i = 0; request && i < value.length(); i++) {
            if (Character.isSurrogate(value.charAt(i))) {
                int[] repaired =
                        value.codePoints()
                                .map(c -> Character.getType(c) == Character.SURROGATE ? 0xFFFD : c)
                                .toArray();
                return new String(repaired, 0, repaired.length);
            }
        }
        return value;
    }

    private BigDecimal decimal() throws IOException {
        double rounded = Double.parseDouble(parser.getText());
        if (rounded == 0) {
            // Return zero for a value that underflows a double: exact arithmetic on 1e-999999999
            // would take hours.
            return BigDecimal.valueOf(0, 1);
        }
        finite(rounded);
        return parser.getDecimalValue();
    }

    /** Rejects a request with a number that overflows Go's {@code float64}. */
    private Number finite(Number number) throws IOException {
        if (request && Double.isInfinite(number.doubleValue())) {
            throw new LimitException(
                    "json: cannot unmarshal number "
                            + parser.getText()
                            + " into Go value of type float64");
        }
        return number;
    }

    /**
     * Encodes a value without whitespace. As in Go, a whole {@code Double} has no decimal point.
     */
    public static Bytes encode(Object value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            PlainTree.write(json, value, JsonTree::leaf);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(out.toByteArray());
    }

    private static void leaf(JsonGenerator out, Object value) throws IOException {
        if (value instanceof Double number) {
            BigDecimal exact = BigDecimal.valueOf(number).stripTrailingZeros();
            out.writeNumber((exact.scale() < 0 ? exact.setScale(0) : exact).toString());
        } else if (value instanceof Number) {
            out.writeNumber(value.toString());
        } else {
            out.writeString(value.toString());
        }
    }
}
