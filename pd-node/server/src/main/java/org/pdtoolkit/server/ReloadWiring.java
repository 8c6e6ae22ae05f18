package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.member.ReloadEndpoints;

/** Wires up the endpoint that reloads this member's configuration. */
final class ReloadWiring implements Wiring {
    private static final int WAITING_MAX = 8;

    private final BackgroundPool pool = new BackgroundPool("reload", 1, WAITING_MAX);
    private final ReloadEndpoints.Reloader reloader;

    ReloadWiring(ReloadEndpoints.Reloader reloader) {
        this.reloader = reloader;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(new ReloadEndpoints(reloader, pool));
    }

    @Override
    public void close() {
        pool.close();
    }
}
