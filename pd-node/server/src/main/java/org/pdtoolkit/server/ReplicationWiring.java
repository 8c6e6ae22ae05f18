package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.cluster.replication.DrStateFile;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.replication.ReplicationEndpoints;

/** Wires up the replication mode (dr-auto-sync) and its DR_STATE file. */
final class ReplicationWiring implements Wiring {
    private static final Duration STATE_FILE_INTERVAL = Duration.ofSeconds(5);

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;

    ReplicationWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(new ReplicationEndpoints(placement.cluster(), cluster.replication()));
    }

    @Override
    public void start() {
        DrStateFile file =
                new DrStateFile(placement.kv(), node.config().dataDir(), node.threads().timer());
        node.threads().every(STATE_FILE_INTERVAL, file::tick);
    }
}
