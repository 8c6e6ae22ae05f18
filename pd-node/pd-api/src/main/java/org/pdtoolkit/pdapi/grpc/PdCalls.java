package org.pdtoolkit.pdapi.grpc;

/** A group of gRPC handlers for one area of the API, such as members, IDs or timestamps. */
public interface PdCalls {
    /** Registers the handlers. Each gRPC method may be registered only once. */
    void addTo(PdCallTable table);
}
