package org.pdtoolkit.pdapi.grpc;

import java.util.concurrent.CompletableFuture;

/** The waits of PD's gRPC calls. Each future also completes when its time is over (ADR 0035). */
public interface LeaderWait {
    /** Waits until a leader serves. */
    CompletableFuture<Void> awaitLeader();

    /** Waits until this leader has loaded its regions. */
    default CompletableFuture<Void> awaitRegions() {
        return awaitLeader();
    }
}
