package org.pdtoolkit.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.api.RecordField.Presence;

/** Checks the mapping of records, with one example and with every response of the API. */
class ApiJsonTest {
    record Example(
            @Unsigned long storeId,
            @Named("max-size") int size,
            List<String> labels,
            @Omitted boolean paused,
            @Nullable Instant since,
            @Added double score) {}

    @Test
    void readsWhatItWrites() {
        Example example = new Example(-2, 3, List.of("a"), true, Instant.EPOCH, 0.5);
        String json = ApiJson.write(example);
        assertTrue(json.startsWith("{\"store_id\":18446744073709551614,\"max-size\":3,"), json);
        assertEquals(example, ApiJson.read(Example.class, json));
    }

    @Test
    void fillsInOptionalFieldsAndIgnoresUnknownOnes() {
        assertEquals(
                new Example(1, 2, List.of(), false, null, 0),
                ApiJson.read(
                        Example.class,
                        "{\"store_id\":1,\"new\":{\"a\":[]},\"max-size\":2,\"labels\":null}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store_id | {"store_id":null,"max-size":2,"labels":[]}
                    store_id | {"store_id":"one","max-size":2,"labels":[]}
                    store_id | {"store_id":1.5,"max-size":2,"labels":[]}
                    store_id | {"store_id":18446744073709551616,"max-size":2,"labels":[]}
                    max-size | {"store_id":1,"max-size":4294967296,"labels":[]}
                    labels   | {"store_id":1,"max-size":2,"labels":{}}
                    labels   | {"store_id":1,"max-size":2,"labels":[7]}
                    labels   | {"store_id":1,"max-size":2,"labels":[null]}
                    paused   | {"store_id":1,"max-size":2,"labels":[],"paused":0}
                    since    | {"store_id":1,"max-size":2,"labels":[],"since":"today"}
                    """)
    void namesAFieldOfAnotherType(String field, String json) {
        String message = refusal(Example.class, json);
        assertTrue(message.contains(field), message);
    }

    @Test
    void refusesADocumentThatIsNestedTooDeeply() {
        refusal(Example.class, "{\"new\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}");
        refusal(Object.class, "[".repeat(100_000) + "]".repeat(100_000));
    }

    static Set<Class<?>> responses() {
        Set<Class<?>> records = new TreeSet<>(Comparator.comparing(Class::getName));
        Routes.all().forEach(route -> collect(route.response(), records));
        assertTrue(records.size() > 100, "the responses are there");
        return records;
    }

    @ParameterizedTest
    @MethodSource("responses")
    void namesEachRequiredFieldThatIsMissing(Class<?> type) {
        Map<String, Object> whole = sample(type);
        ApiJson.convert(type, whole);
        for (String field : whole.keySet()) {
            Map<String, Object> rest = new HashMap<>(whole);
            rest.remove(field);
            String message = refusal(type, ApiJson.write(rest));
            assertTrue(message.contains(field), message);
        }
    }

    @ParameterizedTest
    @MethodSource("responses")
    void writesEveryIdUnsigned(Class<?> type) {
        // A keyspace has an id of 32 bits.
        for (RecordField field : RecordField.of(type)) {
            boolean id =
                    field.name().matches("(?!keyspace)(.*_)?ids?")
                            && type != KeyspaceApi.Keyspace.class
                            && field.type().getTypeName().matches(".*([.<]Long>?|long)");
            assertFalse(id && !field.unsigned(), type.getName() + " " + field.name());
        }
    }

    private static String refusal(Class<?> type, String json) {
        return assertThrows(InvalidJsonException.class, () -> ApiJson.read(type, json))
                .getMessage();
    }

    private static void collect(Type type, Set<Class<?>> records) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(one -> collect(one, records));
        } else if (type instanceof Class<?> one && one.isRecord() && records.add(one)) {
            RecordField.of(one).forEach(field -> collect(field.type(), records));
        }
    }

    /** Returns a document with the required fields of a record, and no others. */
    private static Map<String, Object> sample(Class<?> record) {
        Map<String, Object> fields = new HashMap<>();
        if (record == RegionApi.RegionInfo.class) {
            // Its constructor requires these, unless the region stands for a placement.
            fields.putAll(Map.of("start_key", "", "end_key", "", "approximate_size", 1));
            List.of("cpu_usage", "written_bytes", "read_bytes", "approximate_keys")
                    .forEach(name -> fields.put(name, 1));
        }
        for (RecordField field : RecordField.of(record)) {
            Class<?> type = field.accessor().getReturnType();
            if (field.presence() == Presence.REQUIRED) {
                fields.put(
                        field.name(),
                        type.isRecord()
                                ? sample(type)
                                : switch (type.getSimpleName()) {
                                    case "List" -> new ArrayList<>();
                                    case "Map" -> new HashMap<>();
                                    case "Instant" -> Instant.EPOCH.toString();
                                    case "String" -> "text";
                                    case "boolean", "Boolean" -> false;
                                    default -> 1;
                                });
            }
        }
        return fields;
    }
}
