package org.pdtoolkit.ctl.render;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import net.thisptr.jackson.jq.JsonQuery;
import net.thisptr.jackson.jq.Scope;
import net.thisptr.jackson.jq.Version;
import net.thisptr.jackson.jq.Versions;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.CtlException;

/** A compiled jq expression. The jq library is large, so it is only loaded for {@code --jq}. */
final class Jq {
    private static final Version VERSION = Versions.JQ_1_7;
    private static final int LONG_DIGITS_MAX = 18;

    private static final Scope BUILTINS =
            JqBuiltins.load(VERSION, text -> System.err.println(SafeText.lines(text)));

    private final JsonQuery query;

    /**
     * Compiles an expression.
     *
     * @throws CtlException if it is invalid
     */
    Jq(String expression) {
        String plain = JqSyntax.rewrite(expression);
        try {
            query = JsonQuery.compile(plain, VERSION);
        } catch (JsonProcessingException e) {
            // The parser's own message, in the cause, names the token that it did not expect.
            String why = String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage());
            throw wrong(
                    expression,
                    "syntax error: "
                            + why.lines().findFirst().orElse("").replaceFirst("\\.\\s*$", ""));
        }
        String unknown = JqNames.unknown(plain, BUILTINS);
        if (!unknown.isEmpty()) {
            throw wrong(expression, "undefined function or variable " + unknown);
        }
    }

    private static CtlException wrong(String expression, String why) {
        return CtlException.usage(
                "'" + expression + "' is not a valid jq expression: " + why,
                "for example: pdctl member --jq '.members[].name'");
    }

    /** Runs the expression on a JSON document, and converts each result when it is consumed. */
    Stream<Object> apply(Body json) {
        JsonNode[] input = new JsonNode[1];
        json.parse(in -> input[0] = read(in));
        List<JsonNode> results = new ArrayList<>();
        try {
            query.apply(Scope.newChildScope(BUILTINS), input[0], results::add);
        } catch (JqBuiltins.Halt e) {
            // The results until then count.
        } catch (JsonProcessingException e) {
            throw CtlException.failed(
                    "the jq expression failed on this response: " + firstLine(e),
                    "run with -o json and without --jq to see the response",
                    e);
        }
        return results.stream().map(Jq::tree);
    }

    private static String firstLine(JsonProcessingException e) {
        return String.valueOf(e.getOriginalMessage()).lines().findFirst().orElse("").strip();
    }

    private static JsonNode read(InputStream json) throws IOException {
        try (JsonParser in = new JsonFactory().createParser(json)) {
            if (in.nextToken() == null) {
                throw new IOException("not valid JSON: the input is empty");
            }
            JsonNode node = node(in);
            if (in.nextToken() != null) {
                throw new IOException("not valid JSON: unexpected data after the first value");
            }
            return node;
        } catch (JsonProcessingException e) {
            throw new IOException("not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** Reads the value at the current token. Unlike Jackson's mapper, keeps every digit. */
    private static JsonNode node(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = JsonNodeFactory.instance.objectNode();
                for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                    in.nextToken();
                    object.set(name, node(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = JsonNodeFactory.instance.arrayNode();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(node(in));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                    in.getTextLength() <= LONG_DIGITS_MAX
                            ? LongNode.valueOf(in.getLongValue())
                            : BigIntegerNode.valueOf(in.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> DecimalNode.valueOf(new BigDecimal(in.getText()));
            case VALUE_TRUE, VALUE_FALSE -> BooleanNode.valueOf(in.getBooleanValue());
            case VALUE_NULL -> NullNode.getInstance();
            default -> TextNode.valueOf(in.getText());
        };
    }

    private static Object tree(JsonNode node) {
        if (node instanceof ObjectNode object) {
            Map<String, Object> map = new LinkedHashMap<>();
            object.properties().forEach(e -> map.put(e.getKey(), tree(e.getValue())));
            return map;
        }
        if (node instanceof ArrayNode array) {
            List<Object> list = new ArrayList<>();
            array.forEach(item -> list.add(tree(item)));
            return list;
        }
        if (node.isNumber()) {
            return Double.isNaN(node.doubleValue()) ? null : new JsonNumber(plain(node));
        }
        if (node.isBoolean()) {
            return node.booleanValue();
        }
        return node.isNull() ? null : node.asText();
    }

    /** Formats a number as jq does: 4 / 2 is 2, and only extreme values have an exponent. */
    private static String plain(JsonNode node) {
        if (!node.isDouble() && !node.isFloat()) {
            return node.asText();
        }
        double finite = Math.max(-Double.MAX_VALUE, Math.min(Double.MAX_VALUE, node.doubleValue()));
        BigDecimal number = BigDecimal.valueOf(finite).stripTrailingZeros();
        int exponent = number.precision() - number.scale() - 1;
        if (exponent >= -4 && -number.scale() <= 15) {
            return number.toPlainString();
        }
        return String.format(
                Locale.ROOT,
                "%se%+03d",
                number.movePointLeft(exponent).stripTrailingZeros().toPlainString(),
                exponent);
    }
}
