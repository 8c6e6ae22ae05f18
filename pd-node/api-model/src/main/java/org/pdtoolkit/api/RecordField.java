package org.pdtoolkit.api;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The JSON field of a record's component. */
public record RecordField(
        String name, Method accessor, Presence presence, boolean unsigned, boolean unwrapped) {
    /** Whether a field may be absent. The annotations of the same names describe the cases. */
    public enum Presence {
        REQUIRED,
        OMITTED,
        NULLABLE,
        ADDED
    }

    private static final Map<Class<?>, Object> ZEROS =
            Map.of(
                    long.class,
                    0L,
                    int.class,
                    0,
                    double.class,
                    0.0,
                    boolean.class,
                    false,
                    String.class,
                    "",
                    List.class,
                    List.of(),
                    Map.class,
                    Map.of());

    private static final ClassValue<List<RecordField>> FIELDS =
            new ClassValue<>() {
                @Override
                protected List<RecordField> computeValue(Class<?> type) {
                    List<RecordField> fields = new ArrayList<>();
                    for (RecordComponent component : type.getRecordComponents()) {
                        fields.add(describe(component));
                    }
                    return List.copyOf(fields);
                }
            };

    /** Returns the fields of a record, in the order of its components. */
    public static List<RecordField> of(Class<?> record) {
        return FIELDS.get(record);
    }

    /**
     * Returns the fields of a record's JSON object, with those of its {@link Unwrapped} records.
     */
    public static List<RecordField> written(Class<?> record) {
        List<RecordField> fields = new ArrayList<>();
        for (RecordField field : of(record)) {
            if (!field.unwrapped) {
                fields.add(field);
                continue;
            }
            for (RecordField inner : written(field.accessor.getReturnType())) {
                Presence presence = field.omits(null) ? Presence.NULLABLE : inner.presence;
                fields.add(
                        new RecordField(
                                inner.name, inner.accessor, presence, inner.unsigned, false));
            }
        }
        return fields;
    }

    private static RecordField describe(RecordComponent component) {
        Presence presence = Presence.REQUIRED;
        if (component.isAnnotationPresent(Omitted.class)) {
            presence = Presence.OMITTED;
        } else if (component.isAnnotationPresent(Nullable.class)) {
            presence = Presence.NULLABLE;
        } else if (component.isAnnotationPresent(Added.class)) {
            presence = Presence.ADDED;
        }
        Named named = component.getAnnotation(Named.class);
        Method accessor = component.getAccessor();
        accessor.setAccessible(true);
        return new RecordField(
                named == null ? snakeCase(component.getName()) : named.value(),
                accessor,
                presence,
                component.isAnnotationPresent(Unsigned.class),
                component.isAnnotationPresent(Unwrapped.class));
    }

    private static String snakeCase(String camelCase) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < camelCase.length(); i++) {
            char c = camelCase.charAt(i);
            name.append(Character.isUpperCase(c) ? "_" : "").append(Character.toLowerCase(c));
        }
        return name.toString();
    }

    /**
     * Returns the fields of a record as a map, in which nested records are maps too. Unlike {@link
     * ApiJson#tree(Object)}, it leaves other values as they are, for the encoder of a stored
     * format.
     */
    public static Map<String, Object> valuesOf(Record record) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (RecordField field : of(record.getClass())) {
            Object value = field.valueIn(record);
            if (!field.omits(value)) {
                values.put(field.name, plain(value));
            }
        }
        return values;
    }

    private static Object plain(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(RecordField::plain).toList();
        }
        return value instanceof Record record ? valuesOf(record) : value;
    }

    /** Returns the component's annotation, or {@code null}. */
    Doc doc() {
        return Stream.of(accessor.getDeclaringClass().getRecordComponents())
                .filter(component -> component.getName().equals(accessor.getName()))
                .findFirst()
                .orElseThrow()
                .getAnnotation(Doc.class);
    }

    public Type type() {
        return accessor.getGenericReturnType();
    }

    /** Returns what the field reads as if it is absent or null. */
    Object zero() {
        return presence == Presence.NULLABLE ? null : ZEROS.get(accessor.getReturnType());
    }

    /** Returns whether the field is left out if it has this value. */
    boolean omits(Object value) {
        return switch (presence) {
            case REQUIRED, ADDED -> false;
            case NULLABLE -> value == null;
            case OMITTED ->
                    value == null
                            || value.equals(zero())
                            || value instanceof Collection<?> items && items.isEmpty();
        };
    }

    Object valueIn(Object record) {
        try {
            return accessor.invoke(record);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("cannot read " + accessor, e);
        }
    }
}
