package org.pdtoolkit.ctl.client;

import org.pdtoolkit.api.Nullable;

/**
 * An HTTP response from PD.
 *
 * @param from the member that received the request (a follower may have forwarded it to the leader)
 * @param status the HTTP status
 * @param body the body, decoded as UTF-8
 */
public record Response(Endpoint from, int status, String body, ErrorDetails error) {
    private record ErrorBody(@Nullable String msg, @Nullable String error) {}

    /** Returns whether the status is 2xx. */
    public boolean ok() {
        return status >= 200 && status < 300;
    }

    /** Returns whether this is TiDB's error for a database or table that does not exist. */
    public boolean isUnknownToTidb() {
        return ServerErrors.isUnknownTidbObject(this);
    }

    /**
     * Returns the first line of the message in the body. PD sends a message as plain text, as a
     * JSON string, or as an object with a {@code msg} or {@code error} field.
     */
    public String message() {
        String text = body.strip();
        if (text.startsWith("\"") || text.startsWith("{")) {
            try {
                ErrorBody error =
                        text.startsWith("{")
                                ? Json.read(ErrorBody.class, text)
                                : new ErrorBody(Json.read(String.class, text), null);
                text = error.msg != null ? error.msg : error.error != null ? error.error : text;
            } catch (CtlException e) {
                // The body is not JSON, so use it as the message.
            }
        }
        int lineEnd = text.indexOf('\n');
        return lineEnd < 0 ? text : text.substring(0, lineEnd).strip();
    }
}
