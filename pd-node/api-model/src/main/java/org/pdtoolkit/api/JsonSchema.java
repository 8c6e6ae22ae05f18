package org.pdtoolkit.api;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.RecordField.Presence;

/**
 * Derives JSON Schema from records and their {@link Doc} annotations. An array class stands for a
 * list, and an interface that extends {@code Map} for that map.
 */
@Doc
public final class JsonSchema {
    private static final Doc NO_DOC = JsonSchema.class.getAnnotation(Doc.class);
    private static final Map<Type, String> SCALARS =
            Map.ofEntries(
                    Map.entry(long.class, "integer"),
                    Map.entry(Long.class, "integer"),
                    Map.entry(int.class, "integer"),
                    Map.entry(Integer.class, "integer"),
                    Map.entry(JsonNumber.class, "integer"),
                    Map.entry(double.class, "number"),
                    Map.entry(Double.class, "number"),
                    Map.entry(boolean.class, "boolean"),
                    Map.entry(Boolean.class, "boolean"),
                    Map.entry(String.class, "string"),
                    Map.entry(Instant.class, "string"));

    /** The schemas of the records by name; null if they are written in place. */
    private final Map<String, Object> components;

    private JsonSchema(Map<String, Object> components) {
        this.components = components;
    }

    /** Returns a schema without references, for a result that pdctl prints. */
    public static Map<String, Object> of(Class<?> type) {
        Doc doc = doc(type.isArray() ? type.componentType() : type);
        Map<String, Object> schema = new LinkedHashMap<>();
        if (!doc.value().isEmpty()) {
            schema.put("description", doc.value());
        }
        schema.putAll(new JsonSchema(null).schema(type, doc));
        return schema;
    }

    /**
     * Starts the schemas of an OpenAPI document, in which records are references to {@link
     * #components}. Lists and objects may be null, as Go writes empty ones. No field is required,
     * because a request may set only some.
     */
    public static JsonSchema forOpenApi() {
        return new JsonSchema(new TreeMap<>());
    }

    /** Returns the schemas that the responses and requests have referred to so far. */
    public Map<String, Object> components() {
        return components;
    }

    /** Returns the schema of a route's response, if the route declares its type. */
    public Optional<Map<String, Object>> response(Route<?> route) {
        return declared(route.response())
                .map(one ->
                        switch (route.shape()) {
                            case ONE -> one;
                            case LIST -> container("array", "items", one);
                            case MAP -> container("object", "additionalProperties", one);
                        });
    }

    /** Returns the schema of a route's request body, if the route declares its type. */
    public Optional<Map<String, Object>> request(Route<?> route) {
        return declared(route.request());
    }

    private Optional<Map<String, Object>> declared(Class<?> type) {
        // See Route.listingLists.
        Class<?> exact = type == List.class ? String[].class : type;
        return type == Object.class ? Optional.empty() : Optional.of(schema(exact, NO_DOC));
    }

    private static Doc doc(Class<?> type) {
        return Objects.requireNonNullElse(type.getAnnotation(Doc.class), NO_DOC);
    }

    private Map<String, Object> schema(Type type, Doc doc) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == Map.class
                    ? container("object", "additionalProperties", schema(arguments[1], doc))
                    : container("array", "items", schema(arguments[0], doc));
        }
        Class<?> plain = type instanceof Class<?> known ? known : Object.class;
        if (plain.isArray()) {
            return container("array", "items", schema(plain.componentType(), doc));
        } else if (Map.class.isAssignableFrom(plain)) {
            return schema(plain.getGenericInterfaces()[0], doc);
        } else if (plain.isEnum()) {
            return choice(
                    Stream.of(plain.getEnumConstants()).map(one -> word((Enum<?>) one)).toList());
        } else if (!doc.oneOf().isEmpty() && components == null) {
            return choice(
                    words(doc.oneOf()).stream()
                            .map(one ->
                                    plain == boolean.class ? (Object) Boolean.valueOf(one) : one)
                            .toList());
        }
        Map<String, Object> schema = new LinkedHashMap<>();
        if (SCALARS.containsKey(plain)) {
            schema.put("type", SCALARS.get(plain));
        } else if (plain.isRecord()) {
            schema.putAll(components == null ? object(plain) : reference(plain));
        } else if (plain != Object.class) {
            throw new IllegalArgumentException(type + " has no JSON Schema");
        }
        if (!doc.type().isEmpty()) {
            List<String> types = words(doc.type());
            schema.put("type", types.size() == 1 ? types.getFirst() : types);
        }
        if (plain == Instant.class || !doc.format().isEmpty()) {
            schema.put("format", plain == Instant.class ? "date-time" : doc.format());
        }
        if (!doc.oneOf().isEmpty()) {
            schema.put("enum", words(doc.oneOf()));
        }
        return schema;
    }

    /** Returns the JSON string of an enum constant. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static List<String> words(String list) {
        return List.of(list.split(", ", -1));
    }

    private static Map<String, Object> choice(List<?> values) {
        return values.size() == 1 ? Map.of("const", values.getFirst()) : Map.of("enum", values);
    }

    private Map<String, Object> container(String type, String keyword, Map<String, Object> inner) {
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("type", components == null ? type : List.of(type, "null"));
        schema.put(keyword, inner);
        return schema;
    }

    private Map<String, Object> reference(Class<?> record) {
        String name = record.getEnclosingClass().getSimpleName() + "." + record.getSimpleName();
        if (!components.containsKey(name)) {
            Map<String, Object> schema = object(record);
            if (!doc(record).value().isEmpty()) {
                schema.put("description", doc(record).value());
            }
            components.put(name, schema);
        }
        return Map.of("$ref", "#/components/schemas/" + name);
    }

    private Map<String, Object> object(Class<?> record) {
        List<RecordField> fields = new ArrayList<>();
        if (doc(record).base().isRecord()) {
            fields.addAll(RecordField.of(doc(record).base()));
        }
        fields.addAll(RecordField.written(record));
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> required = new ArrayList<>();
        for (RecordField field : fields) {
            Doc doc = Objects.requireNonNullElse(field.doc(), NO_DOC);
            properties.put(field.name(), property(field, doc));
            if (field.presence() == Presence.REQUIRED || doc.required()) {
                required.add(field.name());
            }
        }
        Map<String, Object> schema = container("object", "properties", properties);
        if (components == null) {
            schema.put("required", required);
            if (!doc(record).open() && !record.getPackage().equals(Route.class.getPackage())) {
                schema.put("additionalProperties", false);
            }
        }
        return schema;
    }

    private Map<String, Object> property(RecordField field, Doc doc) {
        Map<String, Object> schema = new LinkedHashMap<>(schema(field.type(), doc));
        boolean boxed =
                List.of(Long.class, Integer.class, Double.class, Boolean.class)
                        .contains(field.type());
        if (boxed && !field.omits(null)) {
            schema.put("type", List.of(SCALARS.get(field.type()), "null"));
        }
        if (!doc.value().isEmpty()) {
            schema.put("description", doc.value());
        }
        return schema;
    }
}
