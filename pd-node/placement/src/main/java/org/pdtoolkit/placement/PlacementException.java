package org.pdtoolkit.placement;

import org.pdtoolkit.kv.KvException;

/** Thrown when the placement layer rejects or fails a request; see {@link PlacementError}. */
public final class PlacementException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final PlacementError error;

    public PlacementException(PlacementError error, String message) {
        this(error, message, null);
    }

    public PlacementException(PlacementError error, String message, Throwable cause) {
        // Omit the stack trace: these errors are expected responses and are passed between threads.
        super(message, cause, false, false);
        this.error = error;
    }

    public PlacementError error() {
        return error;
    }

    /** Converts a failure of the KV store to a STORE error with the same message. */
    public static PlacementException ofStore(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        return new PlacementException(
                PlacementError.STORE, String.valueOf(cause.getMessage()), cause);
    }
}
