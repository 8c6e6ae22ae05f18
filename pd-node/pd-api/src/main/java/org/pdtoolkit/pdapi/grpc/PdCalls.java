package org.pdtoolkit.pdapi.grpc;

/** The gRPC calls of one noun: members, ids, timestamps. */
public interface PdCalls {
    /** Adds them; each method of a service is added once. */
    void addTo(PdCallTable table);
}
