package org.pdtoolkit.ctl.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Records, for the whole process, the routes on which a proxy has failed. Thread-safe. */
public final class ProxyFallback {
    /** The way to an endpoint. A proxy may pass on HTTP requests and still refuse tunnels. */
    record Route(ProxyServer proxy, String endpoint, boolean tunnel) {}

    /** Whether the proxy works, for each route that has been tried. */
    static final Map<Route, Boolean> WORKS = new ConcurrentHashMap<>();

    private static final AtomicReference<Consumer<String>> LISTENER = new AtomicReference<>();

    private ProxyFallback() {}

    /** Sets the receiver of the note about the first direct connection in place of a proxy. */
    public static void onFirstUse(Consumer<String> listener) {
        LISTENER.set(listener);
    }

    static void note(Endpoint endpoint, String failure) {
        Consumer<String> listener = LISTENER.getAndSet(null);
        if (listener != null) {
            listener.accept(
                    "note: "
                            + failure
                            + "; connected directly instead. To skip the proxy, add "
                            + endpoint.host()
                            + " to NO_PROXY");
        }
    }
}
