package org.pdtoolkit.pdapi.errors;

import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/** Converts failures into HTTP responses. */
public final class FailureReplies {
    private FailureReplies() {}

    /**
     * Converts a failure to a response. An {@link ApiException} supplies its own HTTP status; any
     * other failure becomes a 500 with its message, as in PD.
     */
    public static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof ApiException refused) {
            return HttpResponses.message(refused.row().httpStatus(), refused.getMessage())
                    .withError(refused.row());
        }
        return withErrorOf(HttpResponses.message(500, failureText(cause)), cause);
    }

    /** Adds the code and hint of a failure to its response, if it has a catalogue entry. */
    public static HttpReply withErrorOf(HttpReply reply, Throwable cause) {
        if (cause instanceof ApiException refused) {
            return reply.withError(refused.row());
        }
        if (cause instanceof BadRequestException bad) {
            return reply.withError(bad.row());
        }
        if (cause instanceof InvalidSettingException bad) {
            return reply.withError(
                    bad.ofDecoder() ? ConfigErrors.VALUE : ConfigErrors.VALUE_BROKEN);
        }
        if (cause instanceof PlacementException refused) {
            return reply.withError(PlacementErrorRows.of(refused));
        }
        if (cause instanceof KvException refused) {
            return reply.withError(KvErrorMapping.of(refused.error()));
        }
        return cause.getCause() instanceof ApiException wrapped
                ? reply.withError(wrapped.row())
                : reply;
    }

    /**
     * Returns the message of a failure. An exception that indicates a bug is also recorded in
     * {@link FailureLog}.
     */
    public static String failureText(Throwable cause) {
        if (cause instanceof PlacementException refused) {
            return PlacementErrorRows.text(refused);
        }
        boolean fromJdk = cause.getClass().getName().startsWith("java.");
        // An ApiException as the cause does not indicate a bug: some handlers wrap it deliberately
        // to respond with 500, as PD does.
        boolean deliberate = cause.getCause() instanceof ApiException;
        if (cause instanceof Error || fromJdk && cause instanceof RuntimeException && !deliberate) {
            FailureLog.record("http", cause);
        }
        return String.valueOf(cause.getMessage());
    }
}
