package org.pdtoolkit.cluster.record;

import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Rejects a value outside a setting's range. If PD also rejects the value, the error has PD's
 * message and HTTP status, because clients compare them. Otherwise the message states the allowed
 * range.
 *
 * <p>Source: the {@code Validate} methods in PD's {@code pkg/schedule/config/config.go} and {@code
 * server/config/config.go}.
 */
final class RangeValidator {
    private RangeValidator() {}

    static void check(Row<?> row, Object value) {
        if (!row.range().contains(value)) {
            throwPdError(row.path().substring(row.path().indexOf('.') + 1), value);
            row.range().check(row.path(), value);
        }
    }

    private static void throwPdError(String name, Object value) {
        double number = value instanceof Number given ? given.doubleValue() : Double.NaN;
        if (name.equals("location-labels") && value instanceof String joined) {
            for (String key : joined.split(",", -1)) {
                LabelFormat.checkKey(key);
            }
        }
        ApiException refusal =
                switch (name) {
                    case "default-store-limit.add-peer", "default-store-limit.remove-peer" ->
                            number < 0 ? new ApiException(ConfigErrors.LIMIT, name) : null;
                    case "tolerant-size-ratio" ->
                            number < 0 ? new ApiException(ConfigErrors.NEGATIVE, name) : null;
                    case "flow-round-by-digit" ->
                            number < 0 ? new ApiException(ConfigErrors.FLOW_ROUNDING) : null;
                    case "slow-store-evicting-affected-store-ratio-threshold" ->
                            number == 0 ? new ApiException(ConfigErrors.UNSET, name) : null;
                    case "low-space-ratio", "high-space-ratio" -> between(name, "0", "1");
                    case "server-memory-limit" -> between(name, "0", "0.99");
                    case "server-memory-limit-gc-trigger" -> between(name, "0.5", "0.99");
                    case "gc-tuner-threshold" -> between(name, "0", "0.9");
                    case "check-region-split-interval" ->
                            between("[keyspace] " + name, "1ms", "100ms");
                    case "patrol-region-worker-count" ->
                            new ApiException(ConfigErrors.WORKERS, name, 1, 8);
                    case "leader-schedule-policy", "key-type" ->
                            new ApiException(ConfigErrors.CHOICE, name, value);
                    case "isolation-level" -> new ApiException(ConfigErrors.ISOLATION_LEVEL);
                    case "replication-mode" ->
                            new ApiException(ConfigErrors.REPLICATION_MODE, value);
                    default -> null;
                };
        if (refusal != null) {
            throw refusal;
        }
    }

    private static ApiException between(String name, String min, String max) {
        return new ApiException(ConfigErrors.RANGE, name, min, max);
    }
}
