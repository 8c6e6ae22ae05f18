package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

/** Measures the TSO allocation rate from the PD leader's metrics. */
public final class TsoMeter {
    private static final double NANOS = 1e9;

    private final Connection connection;
    private PdClient client;
    private double count = -1;
    private long countedAtNanos;

    /**
     * Creates a meter.
     *
     * @param connection the TLS and timeout settings; its endpoints are ignored, because the meter
     *     connects to the leader
     */
    public TsoMeter(Connection connection) {
        this.connection = connection;
    }

    /**
     * Returns the timestamps per second since the previous call, or a negative number if unknown.
     *
     * @param leaderUrls the client URLs of the PD leader
     */
    public double rate(List<String> leaderUrls) {
        List<Endpoint> leader = Endpoint.parseList(String.join(",", leaderUrls));
        if (client == null || !client.connection().endpoints().equals(leader)) {
            client = new PdClient(connection.withEndpoints(leader));
            count = -1;
        }
        double before = count;
        long since = countedAtNanos;
        count = read(Metrics.read(client));
        countedAtNanos = System.nanoTime();
        boolean known = before >= 0 && count >= before;
        return known ? (count - before) * NANOS / (countedAtNanos - since) : -1;
    }

    private static double read(Metrics metrics) {
        double count = metrics.sum("pd_server_tso_timestamps_total", "");
        if (count >= 0) {
            return count;
        }
        // pd-server counts only requests. Its gRPC counters stay at 0 in older releases.
        return Math.max(
                metrics.sum("pd_server_handle_tso_duration_seconds_count", ""),
                metrics.sum("grpc_server_msg_received_total", "\"Tso\""));
    }
}
