package org.pdtoolkit.ctl.bundle;

import java.time.Instant;
import java.util.Locale;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * The outcome of one request, as listed in the manifest: a response, a probe or a failure.
 *
 * @param from the client URL that received the request
 * @param local whether each member has its own response
 * @param status the HTTP status in decimal, or the name of the gRPC status
 * @param statusMessage the description of a gRPC status
 * @param file the file with the body; empty if there is no body
 * @param clockOffsetMs {@code null} unless the request was a probe that succeeded
 * @param failure the kind of a {@link TransportFailure}; empty if the member responded
 */
record Recording(
        String path,
        @Omitted String grpcRequest,
        String from,
        @Omitted boolean local,
        @Omitted String status,
        @Omitted String statusMessage,
        @Omitted String errorCode,
        @Omitted String errorHint,
        @Omitted String file,
        @Nullable Long clockOffsetMs,
        @Nullable Long clockErrorMs,
        @Nullable Instant certificateExpiry,
        @Omitted String failure,
        @Omitted String failureMessage,
        @Omitted boolean sent) {

    Recording {
        if (clockOffsetMs != null && clockErrorMs == null) {
            throw InvalidJsonException.missing("clock_error_ms");
        }
    }

    static Recording of(
            RequestKey key,
            Endpoint from,
            String status,
            String message,
            ErrorDetails error,
            String file) {
        return new Recording(
                key.path(),
                key.message(),
                from.base(),
                !key.member().isEmpty(),
                status,
                message,
                error.code(),
                error.hint(),
                file,
                null,
                null,
                null,
                "",
                "",
                false);
    }

    static Recording of(RequestKey key, Probe probe) {
        return new Recording(
                key.path(),
                "",
                key.member(),
                true,
                "",
                "",
                "",
                "",
                "",
                probe.offsetMillis(),
                probe.errorMillis(),
                probe.certificateExpiry(),
                "",
                "",
                false);
    }

    static Recording of(RequestKey key, Endpoint from, TransportFailure failure) {
        return new Recording(
                key.path(),
                key.message(),
                from.base(),
                !key.member().isEmpty(),
                "",
                "",
                "",
                "",
                "",
                null,
                null,
                null,
                failure.kind().name().toLowerCase(Locale.ROOT),
                failure.message(),
                failure.sent());
    }

    RequestKey key() {
        return new RequestKey(local ? from : "", path, grpcRequest);
    }

    /** Returns whether this is a successful HTTP response. */
    boolean ok() {
        return status.startsWith("2");
    }

    ErrorDetails error() {
        return ErrorDetails.parse(errorCode, errorHint);
    }

    /** Returns {@code null} unless the request was a probe that succeeded. */
    Probe probe() {
        return clockOffsetMs == null
                ? null
                : new Probe(clockOffsetMs, clockErrorMs, certificateExpiry);
    }

    /** Returns {@code null} if the member responded. */
    TransportFailure transportFailure() {
        return failure.isEmpty()
                ? null
                : new TransportFailure(
                        TransportFailure.Kind.valueOf(failure.toUpperCase(Locale.ROOT)),
                        sent,
                        failureMessage);
    }
}
