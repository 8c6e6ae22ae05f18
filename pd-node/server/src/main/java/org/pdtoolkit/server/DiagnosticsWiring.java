package org.pdtoolkit.server;

import io.grpc.BindableService;
import java.util.List;
import org.pdtoolkit.pdapi.grpc.diagnostics.DiagnosticsService;

/** Wires up the host information and log search that TiDB shows in its cluster tables. */
final class DiagnosticsWiring implements Wiring {
    private final DiagnosticsService service;

    DiagnosticsWiring(NodeContext node) {
        service = new DiagnosticsService(node.config().logFile());
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public void close() {
        service.close();
    }
}
