package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.SettingType.DURATION;
import static org.pdtoolkit.cluster.record.SettingType.FLOAT64;
import static org.pdtoolkit.cluster.record.SettingType.STRING;
import static org.pdtoolkit.cluster.record.SettingType.SWITCH;
import static org.pdtoolkit.cluster.record.ValueRange.ANY_DURATION;
import static org.pdtoolkit.cluster.record.ValueRange.QUOTED_BOOLEAN;
import static org.pdtoolkit.cluster.record.ValueRange.SHORT_STRING;
import static org.pdtoolkit.cluster.record.ValueRange.number;

import org.pdtoolkit.cluster.record.ConfigTable.Row;

/**
 * The settings of the {@code controller} section, in PD's order. TiDB's resource controller reads
 * them.
 */
public final class ControllerRows {
    static final RowList ROWS = new RowList();

    public static final Row<Long> DEGRADED_MODE_WAIT_DURATION =
            ROWS.add(
                    "controller.degraded-mode-wait-duration",
                    DURATION,
                    ANY_DURATION,
                    0L,
                    "Time that a client waits for resource group tokens before it"
                            + " enters degraded mode; 0 disables degraded mode.");
    public static final Row<Long> LTB_MAX_WAIT_DURATION =
            ROWS.add(
                    "controller.ltb-max-wait-duration",
                    DURATION,
                    ANY_DURATION,
                    30_000L,
                    "Longest time that a request waits for a client's local token bucket.");
    public static final Row<Long> LTB_TOKEN_RPC_MAX_DELAY =
            ROWS.add(
                    "controller.ltb-token-rpc-max-delay",
                    DURATION,
                    ANY_DURATION,
                    1_000L,
                    "Longest time that a client waits for the response to a token request.");
    public static final Row<Double> READ_BASE_COST =
            ROWS.add(
                    "controller.request-unit.read-base-cost",
                    FLOAT64,
                    number("0", "1e12"),
                    0.125,
                    "Request units per read request.");
    public static final Row<Double> READ_PER_BATCH_BASE_COST =
            ROWS.add(
                    "controller.request-unit.read-per-batch-base-cost",
                    FLOAT64,
                    number("0", "1e12"),
                    0.5,
                    "Request units per batch of reads.");
    public static final Row<Double> READ_COST_PER_BYTE =
            ROWS.add(
                    "controller.request-unit.read-cost-per-byte",
                    FLOAT64,
                    number("0", "1e12"),
                    0.0000152587890625,
                    "Request units per byte read.");
    public static final Row<Double> WRITE_BASE_COST =
            ROWS.add(
                    "controller.request-unit.write-base-cost",
                    FLOAT64,
                    number("0", "1e12"),
                    1.0,
                    "Request units per write request.");
    public static final Row<Double> WRITE_PER_BATCH_BASE_COST =
            ROWS.add(
                    "controller.request-unit.write-per-batch-base-cost",
                    FLOAT64,
                    number("0", "1e12"),
                    1.0,
                    "Request units per batch of writes.");
    public static final Row<Double> WRITE_COST_PER_BYTE =
            ROWS.add(
                    "controller.request-unit.write-cost-per-byte",
                    FLOAT64,
                    number("0", "1e12"),
                    0.0009765625,
                    "Request units per byte written.");
    public static final Row<Double> READ_CPU_MS_COST =
            ROWS.add(
                    "controller.request-unit.read-cpu-ms-cost",
                    FLOAT64,
                    number("0", "1e12"),
                    0.3333333333333333,
                    "Request units per millisecond of CPU time for reads.");
    public static final Row<Boolean> ENABLE_CONTROLLER_TRACE_LOG =
            ROWS.add(
                    "controller.enable-controller-trace-log",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Enables trace logging in the clients' resource controller.");
    public static final Row<String> PUSH_METRICS_ADDRESS =
            ROWS.add(
                    "controller.push-metrics-address",
                    STRING,
                    SHORT_STRING,
                    "",
                    "Address of the Prometheus Pushgateway for clients. pd-node only"
                            + " stores this value.");
    public static final Row<Long> PUSH_METRICS_INTERVAL =
            ROWS.add(
                    "controller.push-metrics-interval",
                    DURATION,
                    ANY_DURATION,
                    0L,
                    "Interval at which clients push metrics. pd-node only stores this value.");

    private ControllerRows() {}
}
