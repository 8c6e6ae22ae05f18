package org.pdtoolkit.pdapi.grpc;

import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * A refusal that PD's clients expect in the header of an answer that succeeds as a call: what was
 * asked is wrong. That this node cannot serve is a gRPC status instead, {@link
 * ErrorCatalogue#status}.
 */
public final class HeaderError extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorType type;

    public HeaderError(ErrorType type, String text) {
        super(text, null, false, false);
        this.type = type;
    }

    /**
     * @param row one that has a type for the header
     */
    public static HeaderError of(ErrorRow row, Object... arguments) {
        return new HeaderError(row.header(), row.namedText(arguments));
    }

    ResponseHeader header(long clusterId) {
        return Headers.failure(clusterId, type, getMessage());
    }
}
