package org.pdtoolkit.wire;

import io.grpc.Status;
import org.pdtoolkit.wire.pdpb.ErrorType;

/** A row of a catalogue of errors, see {@link ErrorCatalogue}. */
public interface ErrorRow {
    /** The row itself. */
    ErrorCells cells();

    /** Stable identifier, {@code PD-nnnn}; never reused for another error. */
    default String code() {
        return cells().code();
    }

    default ErrorForm form() {
        return cells().form();
    }

    /** A {@link java.util.Formatter} pattern. */
    default String pattern() {
        return cells().pattern();
    }

    /** What the reader can do about it. */
    default String hint() {
        return cells().hint();
    }

    /** Status of the call when the error travels as a gRPC status. */
    default Status.Code grpcCode() {
        return form().grpc();
    }

    /** Type inside the response header; {@code OK} for a row that travels as a status. */
    default ErrorType header() {
        return form().header();
    }

    default int httpStatus() {
        return form().http();
    }

    /** The bare text. */
    default String text(Object... arguments) {
        String text = form().lead() + pattern();
        return text.indexOf('%') < 0 ? text : String.format(text, arguments);
    }

    /** The text behind the error's name, {@code [PD:class:Name]text}; bare if it has no name. */
    default String namedText(Object... arguments) {
        String name = form().name();
        return name.isEmpty() ? text(arguments) : "[PD:" + name + "]" + text(arguments);
    }

    /** A gRPC status with the bare text. */
    default Status status(Object... arguments) {
        return grpcCode().toStatus().withDescription(text(arguments));
    }

    /** A gRPC status with the named text, as PD's normalised errors travel. */
    default Status namedStatus(Object... arguments) {
        return grpcCode().toStatus().withDescription(namedText(arguments));
    }
}
