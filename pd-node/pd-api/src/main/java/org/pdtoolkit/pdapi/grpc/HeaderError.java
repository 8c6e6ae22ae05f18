package org.pdtoolkit.pdapi.grpc;

import com.google.protobuf.Message;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * An error that PD's clients expect in the response header of a call whose gRPC status is OK. It
 * means that the request is invalid. A node that cannot serve a request returns a gRPC status
 * instead; see {@link ErrorCatalogue#status}.
 */
public final class HeaderError extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The other fields of the response, or null. */
    private transient Message body;

    private final ErrorType type;
    private final transient ErrorRow row;

    HeaderError(ErrorRow row, ErrorType type, String text) {
        super(text, null, false, false);
        this.type = type;
        this.row = row;
    }

    /**
     * Creates the error for a catalogue entry.
     *
     * @param row an entry that has a header error type
     */
    public static HeaderError of(ErrorRow row, Object... arguments) {
        return new HeaderError(row, row.header(), row.namedText(arguments));
    }

    ErrorRow row() {
        return row;
    }

    ResponseHeader header(long clusterId) {
        return Headers.failure(clusterId, type, getMessage());
    }

    /** Returns a refusal whose response also has fields, for a client that ignores the header. */
    public static HeaderError withBody(ApiException refusal, Message body) {
        HeaderError error =
                new HeaderError(refusal.row(), refusal.row().header(), refusal.getMessage());
        error.body = body;
        return error;
    }

    /** Adds the other fields to a response that has only the header. */
    @SuppressWarnings("unchecked")
    <A> A complete(A response) {
        return body == null ? response : (A) body.toBuilder().mergeFrom((Message) response).build();
    }
}
