package org.pdtoolkit.wire;

import io.grpc.Status;
import org.pdtoolkit.wire.pdpb.ErrorType;

/** An entry of an error catalogue, such as {@link ErrorCatalogue}. */
public interface ErrorRow {
    /** Returns the definition of this entry. */
    ErrorDefinition definition();

    /** Returns the stable identifier, {@code PD-nnnn}, which is never reused for another error. */
    default String code() {
        return definition().code();
    }

    default ErrorForm form() {
        return definition().form();
    }

    /** Returns the message as a {@link java.util.Formatter} pattern. */
    default String pattern() {
        return definition().pattern();
    }

    /** Returns advice on how to resolve the error. */
    default String hint() {
        return definition().hint();
    }

    /** Returns the code to use if the error is sent as a gRPC status. */
    default Status.Code grpcCode() {
        return form().grpc();
    }

    /**
     * Returns the error type for the response header, or {@code OK} if the error is sent as a
     * status.
     */
    default ErrorType header() {
        return form().header();
    }

    default int httpStatus() {
        return form().http();
    }

    /** Formats the message without PD's error name. */
    default String text(Object... arguments) {
        String text = form().prefix() + pattern();
        return text.indexOf('%') < 0 ? text : String.format(text, arguments);
    }

    /**
     * Formats the message with PD's error name as a prefix, as in {@code
     * [PD:core:ErrStoreNotFound]store 1 not found}. An error without a name gets no prefix.
     */
    default String namedText(Object... arguments) {
        String name = form().name();
        return name.isEmpty() ? text(arguments) : "[PD:" + name + "]" + text(arguments);
    }

    /** Returns a gRPC status whose description is {@link #text}. */
    default Status status(Object... arguments) {
        return attachTo(grpcCode().toStatus().withDescription(text(arguments)));
    }

    /**
     * Returns a gRPC status whose description is {@link #namedText}, like PD's normalized errors.
     */
    default Status namedStatus(Object... arguments) {
        return attachTo(grpcCode().toStatus().withDescription(namedText(arguments)));
    }

    /** Returns the status with this entry's {@link ErrorDetails}, for the trailers of the call. */
    default Status attachTo(Status status) {
        return status.withCause(ErrorDetails.of(this));
    }
}
