package org.pdtoolkit.pdapi.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts the compact type notation of the route table into JSON Schema.
 *
 * <pre>
 * string int number bool any    scalar values
 * [int]                         an array
 * {id:int,name}                 an object; a field without a type is a string
 * {*:int}                       an object with arbitrary keys
 * </pre>
 *
 * Arrays and objects are nullable, because Go encodes nil slices and maps as null.
 */
final class SchemaNotation {
    private final String text;
    private int at;

    private SchemaNotation(String text) {
        this.text = text;
    }

    static Map<String, Object> schema(String text) {
        SchemaNotation shape = new SchemaNotation(text);
        Map<String, Object> schema = shape.value();
        shape.require(shape.at == text.length());
        return schema;
    }

    private Map<String, Object> value() {
        if (take('[')) {
            Map<String, Object> items = value();
            require(take(']'));
            return Map.of("type", List.of("array", "null"), "items", items);
        }
        if (take('{')) {
            return object();
        }
        String name = word();
        return switch (name) {
            case "any" -> Map.of();
            case "int" -> Map.of("type", "integer");
            case "bool" -> Map.of("type", "boolean");
            case "string", "number" -> Map.of("type", name);
            default -> throw new IllegalArgumentException("unknown type '" + name + "' in " + text);
        };
    }

    private Map<String, Object> object() {
        Map<String, Object> fields = new LinkedHashMap<>();
        while (!take('}')) {
            fields.put(word(), take(':') ? value() : schema("string"));
            take(',');
        }
        Object others = fields.remove("*");
        return Map.of(
                "type",
                List.of("object", "null"),
                "properties",
                fields,
                "additionalProperties",
                others == null ? true : others);
    }

    private String word() {
        int from = at;
        while (at < text.length() && "[]{}:,".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        require(at > from);
        return text.substring(from, at);
    }

    private boolean take(char wanted) {
        boolean there = at < text.length() && text.charAt(at) == wanted;
        at += there ? 1 : 0;
        return there;
    }

    private void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "invalid type notation at offset " + at + ": " + text);
        }
    }
}
