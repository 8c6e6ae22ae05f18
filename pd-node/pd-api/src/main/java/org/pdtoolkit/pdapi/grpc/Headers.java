package org.pdtoolkit.pdapi.grpc;

import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.Error;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/** Builds response headers. The success header is cached per cluster ID. */
public final class Headers {
    private volatile ResponseHeader success = ResponseHeader.getDefaultInstance();

    /**
     * Returns the success header. Its {@code error} field must stay unset, because clients test for
     * its presence.
     */
    public ResponseHeader success(long clusterId) {
        ResponseHeader cached = success;
        if (cached.getClusterId() != clusterId) {
            cached = ResponseHeader.newBuilder().setClusterId(clusterId).build();
            success = cached;
        }
        return cached;
    }

    public static ResponseHeader failure(long clusterId, ErrorCatalogue row, String text) {
        return failure(clusterId, row.header(), text);
    }

    public static ResponseHeader failure(long clusterId, ErrorType type, String text) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setError(Error.newBuilder().setType(type).setMessage(text))
                .build();
    }
}
