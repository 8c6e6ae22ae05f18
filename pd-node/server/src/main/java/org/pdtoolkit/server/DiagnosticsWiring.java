package org.pdtoolkit.server;

import io.grpc.BindableService;
import java.util.List;
import org.pdtoolkit.config.EffectiveOptions;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.diagnostics.DiagnosticsService;
import org.pdtoolkit.pdapi.http.member.DebugEndpoints;
import org.pdtoolkit.server.observe.Logging;

/** Wires up the host information, the log search, thread dumps and the list of options. */
final class DiagnosticsWiring implements Wiring {
    private final DiagnosticsService service;
    private final DebugEndpoints endpoints;
    private volatile NodeConfig reloaded;

    DiagnosticsWiring(NodeContext node) {
        service = new DiagnosticsService(node.config().logFile(), Logging.RECENT);
        reloaded = node.config();
        endpoints = new DebugEndpoints(() -> EffectiveOptions.of(node.config(), reloaded));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(endpoints);
    }

    @Override
    public void reload(NodeConfig config) {
        reloaded = config;
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public void close() {
        service.close();
        endpoints.close();
    }
}
