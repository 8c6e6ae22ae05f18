package org.pdtoolkit.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads a YAML mapping. {@code YAMLMapper.readTree} would drop all text after the first value and
 * the first of two equal keys, and would take an alias for a string.
 */
final class YamlTree {
    /** The limits on the expansion of aliases, which can be cyclic or grow exponentially. */
    private static final int NODES_MAX = 200_000;

    private static final int DEPTH_MAX = 50;
    private static final int TAG_CHARS_MAX = 256;

    private final YAMLMapper mapper = new YAMLMapper();
    private final Resolver resolver = new Resolver();
    private int nodes;
    private long characters;

    private YamlTree() {}

    /** Returns the mapping, which is empty if the text has only comments and empty documents. */
    static JsonNode read(String text) throws IOException {
        try {
            // YAML forbids tabs as indentation, and JSON allows them only there.
            return new YamlTree()
                    .document(text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text);
        } catch (MarkedYAMLException e) {
            String context = e.getContext() == null ? "" : e.getContext() + ": ";
            // After "name:a", the parser fails only at the next line's colon.
            String hint =
                    e.getProblem().startsWith("mapping values")
                            ? "; check the indentation, and the space after each earlier colon"
                            : "";
            throw invalid(e.getProblemMark(), context + e.getProblem() + hint);
        } catch (YAMLException e) {
            throw invalid(null, e.getMessage());
        }
    }

    private JsonNode document(String text) throws IOException {
        // Composing would copy the prefix of a %TAG directive into each node that uses it.
        for (Event event : new Yaml().parse(new StringReader(text))) {
            if (event instanceof DocumentStartEvent start
                    && start.getTags() != null
                    && String.join("", start.getTags().values()).length() > TAG_CHARS_MAX) {
                throw invalid(start.getStartMark(), "a %TAG directive is too long; remove it");
            }
        }
        JsonNode root = null;
        for (Node node : new Yaml().composeAll(new StringReader(text))) {
            if (node.getTag().equals(Tag.NULL)) {
                continue;
            }
            if (root != null) {
                throw invalid(node.getStartMark(), "expected one document, but found a second");
            }
            root = mapping(node, 0);
        }
        return root == null ? mapper.createObjectNode() : root;
    }

    private JsonNode value(Node node, int depth) throws IOException {
        if (node instanceof MappingNode) {
            return mapping(node, depth);
        }
        count(node, depth);
        if (node instanceof ScalarNode scalar) {
            return scalar(scalar);
        }
        ArrayNode array = mapper.createArrayNode();
        for (Node item : ((SequenceNode) node).getValue()) {
            array.add(value(item, depth + 1));
        }
        return array;
    }

    private JsonNode mapping(Node node, int depth) throws IOException {
        count(node, depth);
        if (!(node instanceof MappingNode pairs)) {
            throw invalid(
                    node.getStartMark(), "expected 'key: value', with a space after the colon");
        }
        ObjectNode mapping = mapper.createObjectNode();
        List<Node> merged = new ArrayList<>();
        for (NodeTuple pair : pairs.getValue()) {
            Node given = pair.getValueNode();
            if (!(pair.getKeyNode() instanceof ScalarNode key)) {
                throw invalid(pair.getKeyNode().getStartMark(), "expected a name as the key");
            }
            count(key, depth);
            if (key.getTag().equals(Tag.MERGE)) {
                merged.addAll(given instanceof SequenceNode all ? all.getValue() : List.of(given));
                continue;
            }
            JsonNode value = value(given, depth + 1);
            JsonNode earlier = mapping.replace(key.getValue(), value);
            // JSON has no comments, so people repeat keys such as "_comment" and "//".
            boolean setting = key.getValue().matches("[a-zA-Z].*");
            if (setting && earlier != null && !earlier.isNull() && !earlier.equals(value)) {
                throw invalid(
                        key.getStartMark(),
                        key.getValue() + " is set again, to another value; remove one");
            }
        }
        for (Node other : merged) {
            mapping(other, depth + 1)
                    .properties()
                    .forEach(field -> mapping.putIfAbsent(field.getKey(), field.getValue()));
        }
        return mapping;
    }

    /** Lets Jackson decide whether a value without quotes or a tag is a number or a boolean. */
    private JsonNode scalar(ScalarNode node) throws IOException {
        String text = node.getValue();
        boolean untyped =
                node.isPlain()
                        && text.matches("[\\w.+~-]*\\w\\.?|~|")
                        && resolver.resolve(NodeId.scalar, text, true).equals(node.getTag());
        return untyped ? mapper.readTree("key: " + text).get("key") : TextNode.valueOf(text);
    }

    private void count(Node node, int depth) throws JsonParseException {
        if (++nodes > NODES_MAX || depth > DEPTH_MAX) {
            throw invalid(node.getStartMark(), "too many values, or an alias that contains itself");
        }
        characters += node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
        if (characters > ConfigFile.EXPANDED_CHARS_MAX) {
            throw invalid(node.getStartMark(), "its aliases stand for more than 8 MiB of text");
        }
    }

    private static JsonParseException invalid(Mark mark, String problem) {
        JsonLocation where =
                mark == null
                        ? null
                        : new JsonLocation(ContentReference.unknown(), -1, mark.getLine() + 1, -1);
        return new JsonParseException(null, problem, where);
    }
}
