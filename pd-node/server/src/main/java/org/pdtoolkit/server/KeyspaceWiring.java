package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.keyspace.KeyspaceCalls;
import org.pdtoolkit.pdapi.http.keyspace.KeyspaceEndpoints;
import org.pdtoolkit.pdapi.http.keyspace.MetaGroupEndpoints;

/** Wires up keyspaces and meta-service groups. */
final class KeyspaceWiring implements Wiring {

    private final NodeContext node;
    private final PlacementWiring placement;

    private final Keyspaces keyspaces;

    KeyspaceWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;

        keyspaces =
                new Keyspaces(
                        cluster.scheduling(),
                        cluster.keyspaces(),
                        SystemClock.INSTANCE::wallMillis,
                        node.threads().timer());
    }

    @Override
    public List<PdCalls> calls() {
        PdChecks checks = new PdChecks(placement.leadership(), placement.cluster());
        return List.of(new KeyspaceCalls(checks, keyspaces, node.runtime().kv(), placement.kv()));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new KeyspaceEndpoints(placement.cluster(), keyspaces),
                new MetaGroupEndpoints(placement.cluster(), keyspaces));
    }
}
