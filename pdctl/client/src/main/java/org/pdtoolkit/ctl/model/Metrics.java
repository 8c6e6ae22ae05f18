package org.pdtoolkit.ctl.model;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;

/**
 * The metrics of one member in the Prometheus text format.
 *
 * @param lines the sample lines of the series that pdctl uses
 */
public record Metrics(List<String> lines) {
    /**
     * The prefixes of the series that pdctl uses. Those for each store or pair of stores are not
     * among them; on a large pd-server they take over 100 MB.
     */
    private static final List<String> KEPT =
            List.of(
                    "etcd_disk_",
                    "etcd_mvcc_db_",
                    "etcd_network_active_peers",
                    "etcd_server_",
                    "grpc_server_msg_received_total",
                    "jvm_gc_pause_",
                    "pd_client_plaintext_urls",
                    "pd_cluster_id",
                    "pd_cluster_metadata",
                    "pd_cluster_tso",
                    "pd_data_dir_",
                    "pd_quorum_lost",
                    "pd_raft_term",
                    "pd_region_cache_",
                    "pd_server_etcd_state",
                    "pd_server_handle_tso_duration_seconds_count",
                    "pd_server_tso_timestamps_total",
                    "process_");

    /**
     * Reads the metrics of the member that the client connects to, filtering them as they arrive.
     */
    public static Metrics read(PdClient client) {
        List<String> lines = new ArrayList<>();
        client.read(
                new Request("get the metrics", EtcdApi.METRICS).local(),
                body -> {
                    lines.clear();
                    BufferedReader text =
                            new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
                    for (String line = text.readLine(); line != null; line = text.readLine()) {
                        if (isKept(line)) {
                            lines.add(line);
                        }
                    }
                });
        return new Metrics(lines);
    }

    private static boolean isKept(String series) {
        for (String prefix : KEPT) {
            if (series.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sums a metric over all matching series.
     *
     * @param with a substring that the series must contain; may be empty
     * @return the sum, or a negative number if no series matches
     */
    public double sum(String name, String with) {
        if (!isKept(name)) {
            throw new IllegalArgumentException(name + " is not in Metrics.KEPT");
        }
        double sum = -1;
        for (String line : lines) {
            boolean named = line.startsWith(name + " ") || line.startsWith(name + "{");
            if (named && line.contains(with)) {
                sum = Math.max(0, sum) + value(line);
            }
        }
        return sum;
    }

    /**
     * Returns the upper bound of the histogram bucket that holds the quantile, or a negative number
     * if there are no observations.
     */
    public double quantile(String histogram, double share) {
        double wanted = sum(histogram + "_count", "") * share;
        if (wanted <= 0) {
            return -1;
        }
        String bucket = histogram + "_bucket{";
        for (String line : lines) {
            int bound = line.indexOf("le=\"");
            if (line.startsWith(bucket) && bound > 0 && value(line) >= wanted) {
                String text = line.substring(bound + 4, line.indexOf('"', bound + 4));
                return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
            }
        }
        return -1;
    }

    private static double value(String line) {
        try {
            return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
