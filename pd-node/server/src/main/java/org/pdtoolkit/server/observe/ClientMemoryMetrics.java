package org.pdtoolkit.server.observe;

import java.util.Map;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.ClientMemory;

/** Exports the usage and the limits of {@link ClientMemory}. */
public final class ClientMemoryMetrics {
    private ClientMemoryMetrics() {}

    public static void register(MetricRegistry metrics) {
        for (ClientMemory memory : ClientMemory.ALL) {
            Map<String, String> labels = Map.of("kind", memory.kind());
            metrics.gauge(
                    "pd_client_memory_bytes",
                    "Estimated memory that clients hold, by kind.",
                    labels,
                    memory::usedBytes);
            metrics.gauge(
                    "pd_client_memory_limit_bytes",
                    "Limit of pd_client_memory_bytes.",
                    labels,
                    memory::limitBytes);
            metrics.counter(
                    "pd_client_memory_refusals_total",
                    "Number of requests refused and streams reset at that limit.",
                    labels,
                    memory::refusals);
        }
    }
}
