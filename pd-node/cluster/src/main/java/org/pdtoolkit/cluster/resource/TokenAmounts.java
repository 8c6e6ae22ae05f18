package org.pdtoolkit.cluster.resource;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Map;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.resource_manager.Consumption;
import org.pdtoolkit.wire.resource_manager.TokenBucket;

/**
 * Keeps token counts, rates and consumption finite. One NaN would spread to every client of a
 * group, and cannot be written as JSON.
 */
final class TokenAmounts {
    /**
     * Upper bound for token amounts. Larger than any 64-bit fill rate, and small enough that sums
     * and products stay finite.
     */
    static final double MAX = 1e20;

    private static final FieldDescriptor BALANCE =
            TokenBucket.getDescriptor().findFieldByNumber(TokenBucket.TOKENS_FIELD_NUMBER);

    private TokenAmounts() {}

    /** Clamps a value to between 0 and {@link #MAX}. NaN and infinities become 0. */
    static double quantity(double value) {
        return Math.max(0, balance(value));
    }

    /**
     * Adds reported consumption. Ignores NaN, infinite and negative amounts, and does not overflow.
     */
    static void add(Consumption.Builder total, Consumption more) {
        more.getAllFields()
                .forEach(
                        (field, value) -> total.setField(field, sum(total.getField(field), value)));
    }

    private static Object sum(Object total, Object more) {
        if (total instanceof Double amount) {
            return quantity(amount + quantity((Double) more));
        }
        long sum = (Long) total + Math.max(0, (Long) more);
        return sum < 0 ? Long.MAX_VALUE : sum;
    }

    /** Like {@link #quantity}, but allows negative values, which represent a bucket's debt. */
    static double balance(double value) {
        return Double.isFinite(value) ? Math.max(-MAX, Math.min(MAX, value)) : 0;
    }

    /**
     * Checks that a value is between {@code min} and {@link #MAX}.
     *
     * @throws ApiException if the value is out of range
     */
    static void check(String name, double value, double min) {
        if (!(value >= min && value <= MAX)) {
            throw new ApiException(DataErrors.TOKEN_AMOUNT_INVALID, name, value, min, MAX);
        }
    }

    /**
     * Checks every floating-point field of a resource group.
     *
     * @throws ApiException if a value is out of range
     */
    static void check(Message message) {
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            if (field.getValue() instanceof Message inner) {
                check(inner);
            } else if (field.getValue() instanceof Double value) {
                check(field.getKey().getName(), value, field.getKey().equals(BALANCE) ? -MAX : 0);
            }
        }
    }

    /**
     * Clamps the values that {@link #check} rejects. Older versions may have stored such values.
     */
    @SuppressWarnings("unchecked")
    static <M extends Message> M sanitized(M message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields()
                .forEach((field, value) -> {
                    if (value instanceof Message inner) {
                        result.setField(field, sanitized(inner));
                    } else if (value instanceof Double number) {
                        result.setField(
                                field, field.equals(BALANCE) ? balance(number) : quantity(number));
                    }
                });
        return (M) result.build();
    }
}
