package org.pdtoolkit.cluster.resource;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.resource_manager.Consumption;

/**
 * A group's token balance and consumption, persisted every minute in PD's format and restored by a
 * new leader.
 *
 * <p>Source: {@code GroupStates} in PD's {@code pkg/mcs/resourcemanager/server/resource_group.go}.
 */
record SavedState(GroupTokens.Saved tokens, Consumption consumption) {
    private static final String TOKENS = "r_u";
    private static final String CONSUMPTION = "ru_consumption";

    Bytes encode() {
        Map<String, Object> bucket = new LinkedHashMap<>();
        bucket.put("tokens", tokens.tokens());
        if (tokens.started()) {
            bucket.put("last_update", Instant.ofEpochMilli(tokens.filledMillis()).toString());
        }
        bucket.put("initialized", tokens.started());
        Map<String, Object> used = new LinkedHashMap<>();
        consumption.getAllFields().forEach((field, value) -> used.put(field.getName(), value));
        Map<String, Object> state = new LinkedHashMap<>();
        state.put(TOKENS, bucket);
        state.put(CONSUMPTION, used);
        return JsonTree.encode(state);
    }

    /**
     * Parses the stored JSON.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static SavedState decode(Bytes json) {
        Map<?, ?> state = fields(JsonTree.parse(json));
        Map<?, ?> bucket = fields(state.get(TOKENS));
        String filled = bucket.get("last_update") instanceof String text ? text : null;
        boolean started = Boolean.TRUE.equals(bucket.get("initialized")) && filled != null;
        GroupTokens.Saved tokens =
                new GroupTokens.Saved(
                        number(bucket.get("tokens")).doubleValue(),
                        started ? millis(filled) : 0,
                        started);
        return new SavedState(tokens, consumption(fields(state.get(CONSUMPTION))));
    }

    private static Consumption consumption(Map<?, ?> fields) {
        Consumption.Builder consumption = Consumption.newBuilder();
        for (FieldDescriptor field : Consumption.getDescriptor().getFields()) {
            Number value = number(fields.get(field.getName()));
            consumption.setField(
                    field,
                    field.getJavaType() == FieldDescriptor.JavaType.DOUBLE
                            ? (Object) value.doubleValue()
                            : (Object) (value instanceof Long count ? count : 0L));
        }
        return consumption.build();
    }

    private static long millis(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("invalid last_update time: " + time, e);
        }
    }

    private static Map<?, ?> fields(Object value) {
        return value instanceof Map<?, ?> fields ? fields : Map.of();
    }

    private static Number number(Object value) {
        return value instanceof Number number ? number : 0;
    }
}
