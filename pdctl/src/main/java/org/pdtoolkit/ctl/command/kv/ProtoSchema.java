package org.pdtoolkit.ctl.command.kv;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Converts the protobuf messages that {@code kv-messages.txt} describes to {@link Json} values. */
final class ProtoSchema {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * A field of a message.
     *
     * @param label {@code single}, {@code repeated} or {@code map}
     */
    private record Field(String name, String label, String type) {}

    private static final Map<String, Map<Integer, Field>> MESSAGES = new HashMap<>();
    private static final Map<String, Map<Long, String>> ENUMS = new HashMap<>();

    static {
        Resources.text("kv-messages.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> define(line.split(" ", -1)));
    }

    private ProtoSchema() {}

    private static void define(String[] words) {
        if (words.length == 3) {
            ENUMS.computeIfAbsent(words[0], name -> new HashMap<>())
                    .put(Long.parseLong(words[1]), words[2]);
        } else {
            MESSAGES.computeIfAbsent(words[0], name -> new LinkedHashMap<>())
                    .put(Integer.parseInt(words[1]), new Field(words[2], words[3], words[4]));
        }
    }

    /**
     * Decodes a message. An absent scalar has its default value, and a field that a later release
     * has added is named after its number.
     *
     * @throws CtlException if the bytes are not a protobuf message
     * @throws IllegalArgumentException if a field has the wrong wire type
     */
    static Map<String, Object> decode(String type, byte[] bytes) {
        Map<Integer, List<Object>> stored = new ProtoMessage(bytes).fields();
        Map<Integer, Field> known = MESSAGES.get(type);
        Map<String, Object> tree = new LinkedHashMap<>();
        known.forEach((number, field) -> add(tree, field, stored.getOrDefault(number, List.of())));
        stored.forEach((number, values) -> {
            if (!known.containsKey(number)) {
                tree.put("field_" + number, values.stream().map(ProtoSchema::raw).toList());
            }
        });
        return tree;
    }

    private static Object raw(Object wire) {
        return wire instanceof Long number
                ? JsonNumber.unsigned(number)
                : HEX.formatHex(blob(wire));
    }

    private static void add(Map<String, Object> tree, Field field, List<Object> wire) {
        List<Object> values = wire.stream().map(each -> value(field.type(), each)).toList();
        if (field.label().equals("repeated")) {
            tree.put(field.name(), values);
        } else if (field.label().equals("map")) {
            Map<String, Object> map = new LinkedHashMap<>();
            for (Object entry : values) {
                // Protobuf encodes an entry as a message with the key first, then the value.
                List<?> pair = new ArrayList<>(((Map<?, ?>) entry).values());
                map.put(pair.get(0).toString(), pair.get(1));
            }
            tree.put(field.name(), map);
        } else if (!values.isEmpty()) {
            tree.put(field.name(), values.getLast());
        } else if (!MESSAGES.containsKey(field.type())) {
            tree.put(field.name(), value(field.type(), null));
        }
    }

    /** Converts one value of a field; {@code null} gives the default value of the type. */
    private static Object value(String type, Object wire) {
        if (ENUMS.containsKey(type)) {
            return ENUMS.get(type).getOrDefault(varint(wire), Long.toString(varint(wire)));
        }
        return switch (type) {
            case "uint32", "uint64" -> JsonNumber.unsigned(varint(wire));
            case "int32", "int64" -> varint(wire);
            case "bool" -> varint(wire) != 0;
            case "double" -> wire == null ? (Object) 0.0 : decimal(blob(wire));
            case "string" -> new String(blob(wire), StandardCharsets.UTF_8);
            case "bytes" -> HEX.formatHex(blob(wire));
            default -> decode(type, blob(wire));
        };
    }

    private static Object decimal(byte[] bytes) {
        if (bytes.length != Double.BYTES) {
            throw new IllegalArgumentException("expected a double");
        }
        double value = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getDouble();
        // JSON has no number for NaN and the infinities.
        return Double.isFinite(value) ? (Object) value : Double.toString(value);
    }

    private static long varint(Object wire) {
        if (wire instanceof byte[]) {
            throw new IllegalArgumentException("expected a varint");
        }
        return wire == null ? 0 : (Long) wire;
    }

    private static byte[] blob(Object wire) {
        if (wire instanceof Long) {
            throw new IllegalArgumentException("expected bytes");
        }
        return wire == null ? new byte[0] : (byte[]) wire;
    }
}
