package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.util.List;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.AuthenticatedKv;
import org.pdtoolkit.pdapi.grpc.metastorage.GlobalConfigCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService;
import org.pdtoolkit.units.PdRelease;

/** Wires up MetaStorage and global config, PD's APIs that expose the key-value store directly. */
final class MetaStorageWiring implements Wiring {

    private final PlacementWiring placement;
    private final AuthenticatedKv clientKv;

    MetaStorageWiring(PlacementWiring placement, AuthenticatedKv clientKv) {
        this.placement = placement;
        this.clientKv = clientKv;
    }

    @Override
    public List<BindableService> services() {
        MetaStorageService service =
                new MetaStorageService(placement.admission(), placement.cluster(), clientKv.kv());
        return List.of(() ->
                ServerInterceptors.intercept(
                        service, new WaitingCalls(), clientKv.authenticator()));
    }

    @Override
    public List<PdCalls> calls() {
        return List.of(
                new GlobalConfigCalls(
                        clientKv,
                        placement.cluster()::clusterId,
                        () -> placement.clusterHas(PdRelease.Trait.GLOBAL_CONFIG_VALUE)));
    }
}
