package org.pdtoolkit.ctl.model;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * Whether a TiFlash store takes queries. It sends heartbeats up to 20 minutes before it does, so
 * only its status port can tell.
 *
 * @param known false if the status could not be read
 * @param problem why the store is not known to take queries; empty if it does
 */
record TiflashStatus(boolean known, String problem) {
    private static final Request GET = new Request("get the status", StoreApi.TIFLASH_STATUS);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int BODY_BYTES_MAX = 32;

    static TiflashStatus read(Connection pd, StoreStatus store) {
        String name = "TiFlash " + store.name();
        String why = pd.isOffline() ? "a bundle lacks its status" : "it has no status address";
        try {
            if (!pd.isOffline() && !store.statusAddress().isEmpty()) {
                Endpoint port = pd.component(store.statusAddress());
                AtomicReference<byte[]> body = new AtomicReference<>(new byte[0]);
                Response response =
                        pd.toComponent(port, TIMEOUT)
                                .http(
                                        port,
                                        GET,
                                        in -> body.set(in.readNBytes(BODY_BYTES_MAX)),
                                        TIMEOUT.toNanos());
                String status = new String(body.get(), StandardCharsets.UTF_8).strip();
                if (status.equals("Running")) {
                    return new TiflashStatus(true, "");
                } else if (status.matches("Idle|Ready|Stopping|Terminated")) {
                    return new TiflashStatus(true, name + " takes no queries: it is " + status);
                }
                why = port + " sent no status, with HTTP status " + response.status();
            }
        } catch (IOException e) {
            why = store.statusAddress() + ": " + TransportFailure.of(e).message().split("\n", 2)[0];
        } catch (CtlException e) {
            why = e.getMessage();
        }
        Cancellation.check();
        return new TiflashStatus(false, "cannot tell whether " + name + " takes queries: " + why);
    }
}
