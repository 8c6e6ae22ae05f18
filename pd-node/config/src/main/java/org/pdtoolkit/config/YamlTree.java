package org.pdtoolkit.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.units.Located;
import org.pdtoolkit.units.PlainTree;
import org.pdtoolkit.units.YamlReader;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.ScalarEvent;

/** Reads a configuration file in YAML or JSON into the values of {@link ConfigFile}. */
final class YamlTree extends YamlReader {
    private final YAMLFactory factory = new YAMLFactory();

    private YamlTree() {
        super(8);
    }

    /** Returns the mapping, which is empty if the text has only comments and empty documents. */
    static Map<?, ?> parse(String text) {
        Located root;
        try {
            root = new YamlTree().read(text);
        } catch (MarkedYAMLException e) {
            String context = e.getContext() == null ? "" : e.getContext() + ": ";
            // After "name:a", the parser fails only at the next line's colon.
            String hint =
                    e.getProblem().startsWith("mapping values")
                            ? "check the indentation, and the space after each earlier colon"
                            : "correct the line";
            throw new Refusal(e.getProblemMark().getLine() + 1, context + e.getProblem(), hint);
        } catch (YAMLException e) {
            throw new Refusal(1, e.getMessage(), "save the file as plain text");
        }
        if (Objects.requireNonNullElse(plain(root), Map.of()) instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new Refusal(root.line(), "expected 'key: value'", "put a space after the colon");
    }

    private static Object plain(Object located) {
        Object content = ((Located) located).content();
        if (content instanceof Map<?, ?> fields) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            fields.forEach((name, value) -> copy.put(name, plain(value)));
            return copy;
        }
        return content instanceof List<?> items
                ? items.stream().map(YamlTree::plain).toList()
                : content;
    }

    /** Lets Jackson decide whether a value without quotes or a tag is a number or a boolean. */
    @Override
    protected Object scalar(ScalarEvent event) {
        String text = event.getValue();
        boolean untyped =
                event.isPlain()
                        && (event.getTag() == null
                                || event.getTag().matches(".*:(int|float|bool|null)"));
        if (!untyped || !text.matches("[\\w.+~-]*\\w\\.?|~|")) {
            return text;
        }
        try (JsonParser parser = factory.createParser("key: " + text)) {
            parser.nextToken();
            return ((Map<?, ?>)
                            PlainTree.read(
                                    parser,
                                    token ->
                                            token.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                                                    ? (Object) token.getDoubleValue()
                                                    : ConfigFile.scalar(token)))
                    .get("key");
        } catch (IOException e) {
            throw new Refusal(
                    event.getStartMark().getLine() + 1, e.getMessage(), "put it in quotes");
        }
    }

    @Override
    protected Map<Object, Object> mapping(List<Map.Entry<String, Located>> fields) {
        Map<Object, Object> mapping = new LinkedHashMap<>();
        for (Map.Entry<String, Located> field : fields) {
            Object earlier = mapping.put(field.getKey(), field.getValue());
            // JSON has no comments, so people repeat keys such as "_comment" and "//".
            if (earlier != null
                    && field.getKey().matches("[a-zA-Z].*")
                    && plain(earlier) != null
                    && !plain(earlier).equals(plain(field.getValue()))) {
                throw new Refusal(
                        field.getValue().line(),
                        field.getKey() + " is set again, to another value",
                        "remove one");
            }
        }
        return mapping;
    }
}
