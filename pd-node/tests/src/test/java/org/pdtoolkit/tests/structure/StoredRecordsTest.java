package org.pdtoolkit.tests.structure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;

/** Checks the tables with which {@code pdctl kv get} decodes records against the server. */
class StoredRecordsTest {
    private static final Path RESOURCES = Path.of("../../pdctl/src/main/resources");
    private static final KeyPath KEYS = new KeyPath(7);

    private static final String HEADER =
            """
            # The protobuf messages that 'kv get' decodes: MESSAGE NUMBER FIELD LABEL TYPE, and
            # ENUM NUMBER NAME. StoredRecordsTest generates this file with -Dtestdata.rewrite=true.
            """;

    /** The field types that pdctl's ProtoSchema converts, besides messages and enums. */
    private static final Set<String> SCALARS =
            Set.of("uint32", "uint64", "int32", "int64", "bool", "double", "string", "bytes");

    /** Returns the type of each key pattern, as pairs in the order of the file. */
    private static List<Map.Entry<Pattern, String>> rows() throws IOException {
        List<Map.Entry<Pattern, String>> rows = new ArrayList<>();
        for (String line : Files.readAllLines(RESOURCES.resolve("kv-records.txt"))) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                String[] words = line.split(" ", 2);
                String regex = words[0].replace("~", "/pd/7").replace("<n>", "\\d+");
                rows.add(Map.entry(Pattern.compile(regex.replace("*", ".+")), words[1]));
            }
        }
        return rows;
    }

    @Test
    void everyKeyOfKeyPathHasARow() throws IOException, ReflectiveOperationException {
        Set<String> keys = sampleKeys();
        assertTrue(keys.containsAll(List.of("/pd/7/leader", "/pd/7/config")), keys::toString);
        // Clients own the values below the first, and the second is the stem of two prefixes.
        keys.removeAll(List.of(KeyPath.GLOBAL_CONFIG.toUtf8(), KEYS.localTso().toUtf8()));
        List<Map.Entry<Pattern, String>> rows = rows();

        keys.removeIf(key -> rows.stream().anyMatch(row -> covers(row.getKey(), key)));

        assertEquals(Set.of(), keys, "add these keys to kv-records.txt");
    }

    /** Returns whether the pattern matches the key, or for a prefix some key below it. */
    private static boolean covers(Pattern pattern, String key) {
        if (!key.endsWith("/")) {
            return pattern.matcher(key).matches();
        }
        // A pattern that has a * in the prefix would match any prefix, so only its start counts.
        Matcher start =
                Pattern.compile(pattern.pattern().replaceFirst("\\.\\+.*", "x")).matcher(key);
        return !start.matches() && start.hitEnd();
    }

    /** Returns the constants of KeyPath, and the results of its methods for sample arguments. */
    private static Set<String> sampleKeys() throws ReflectiveOperationException {
        Map<Class<?>, Object> samples =
                Map.of(long.class, 1L, int.class, 1, boolean.class, true, String.class, "a");
        List<Object> values = new ArrayList<>();
        for (Field field : KeyPath.class.getFields()) {
            values.add(field.get(null));
        }
        for (Method method : KeyPath.class.getMethods()) {
            List<Class<?>> parameters = Arrays.asList(method.getParameterTypes());
            if (method.getDeclaringClass() == KeyPath.class
                    && !method.getName().equals("of")
                    && !parameters.contains(Bytes.class)) {
                values.add(method.invoke(KEYS, parameters.stream().map(samples::get).toArray()));
            }
        }
        Set<String> keys = new TreeSet<>();
        for (Object value : values) {
            if (value instanceof String path) {
                keys.add(KEYS.of(path).toUtf8());
            } else if (value instanceof Bytes key) {
                keys.add(key.toUtf8());
            }
        }
        return keys;
    }

    @Test
    void theMessagesMatchTheProtoFiles() throws IOException, ReflectiveOperationException {
        Set<String> lines = new LinkedHashSet<>();
        for (Map.Entry<Pattern, String> row : rows()) {
            if (row.getValue().contains(".")) {
                Class<?> message = Class.forName("org.pdtoolkit.wire." + row.getValue());
                describe((Descriptor) message.getMethod("getDescriptor").invoke(null), lines);
            }
        }
        String expected = HEADER + String.join("\n", lines) + "\n";
        Path file = RESOURCES.resolve("kv-messages.txt");
        if (Boolean.getBoolean("testdata.rewrite")) {
            Files.writeString(file, expected);
        }

        assertEquals(expected, Files.readString(file), "run with -Dtestdata.rewrite=true");
    }

    private static void describe(Descriptor message, Set<String> lines) {
        for (FieldDescriptor field : message.getFields()) {
            String label = field.isMapField() ? "map" : field.isRepeated() ? "repeated" : "single";
            String number = Integer.toString(field.getNumber());
            lines.add(
                    String.join(
                            " ",
                            message.getFullName(),
                            number,
                            field.getName(),
                            label,
                            type(field)));
        }
        for (FieldDescriptor field : message.getFields()) {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                describe(field.getMessageType(), lines);
            } else if (field.getType() == FieldDescriptor.Type.ENUM) {
                EnumDescriptor type = field.getEnumType();
                type.getValues().stream()
                        .map(each -> type.getFullName() + " " + each.getNumber() + " " + each)
                        .forEach(lines::add);
            }
        }
    }

    private static String type(FieldDescriptor field) {
        assertTrue(!field.isPackable(), () -> "pdctl cannot decode the packed field " + field);
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return field.getMessageType().getFullName();
        } else if (field.getType() == FieldDescriptor.Type.ENUM) {
            return field.getEnumType().getFullName();
        }
        String scalar = field.getType().name().toLowerCase(Locale.ROOT);
        assertTrue(SCALARS.contains(scalar), () -> "pdctl cannot decode the type of " + field);
        return scalar;
    }
}
