package org.pdtoolkit.net.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.wire.JsonTree;

/**
 * Converts protobuf messages to and from JSON like Go's {@code encoding/json}. Fields use their
 * proto names, case-insensitive on input. Integers and enums are JSON numbers.
 */
public final class ProtoJson {
    private ProtoJson() {}

    /**
     * Parses the request body into a message, ignoring unknown fields.
     *
     * @throws BadRequestException if the body does not match the message type
     */
    public static void read(HttpCall call, Message.Builder into) {
        Map<String, Object> fields =
                JsonBody.object(
                        JsonBody.value(call), "Go value of type map[string]json.RawMessage");
        Object known = known(fields, into.getDescriptorForType());
        try {
            JsonFormat.parser()
                    .ignoringUnknownFields()
                    .merge(JsonTree.encode(known).toUtf8(), into);
        } catch (InvalidProtocolBufferException e) {
            throw new BadRequestException(
                    "invalid resource group JSON: legacy JSON: json: " + e.getMessage(), 0);
        }
    }

    private static Object known(Object value, Descriptor type) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> known(item, type)).toList();
        }
        if (type == null || !(value instanceof Map<?, ?> fields)) {
            return value;
        }
        Map<String, Object> named = new LinkedHashMap<>();
        fields.forEach((name, inner) -> {
            FieldDescriptor field =
                    type.getFields().stream()
                            .filter(f -> f.getName().equalsIgnoreCase((String) name))
                            .findFirst()
                            .orElse(null);
            if (field != null) {
                boolean message = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
                named.put(field.getName(), known(inner, message ? field.getMessageType() : null));
            }
        });
        return named;
    }

    /** Writes a message, omitting unset and zero fields. */
    public static void write(JsonGenerator json, Message message) throws IOException {
        json.writeStartObject();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            json.writeFieldName(field.getKey().getName());
            if (field.getValue() instanceof List<?> items) {
                json.writeStartArray();
                for (Object item : items) {
                    write(json, field.getKey(), item);
                }
                json.writeEndArray();
            } else {
                write(json, field.getKey(), field.getValue());
            }
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, FieldDescriptor field, Object value)
            throws IOException {
        if (value instanceof Message message) {
            write(json, message);
        } else if (value instanceof EnumValueDescriptor word) {
            json.writeNumber(word.getNumber());
        } else if (value instanceof Long number) {
            boolean unsigned = field.getType() == FieldDescriptor.Type.UINT64;
            json.writeNumber(unsigned ? Long.toUnsignedString(number) : number.toString());
        } else if (value instanceof Integer number) {
            boolean unsigned = field.getType() == FieldDescriptor.Type.UINT32;
            json.writeNumber(unsigned ? Integer.toUnsignedLong(number) : number);
        } else {
            GoJson.value(json, value);
        }
    }
}
