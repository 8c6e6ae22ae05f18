package org.pdtoolkit.placement;

/** Thrown when the placement layer rejects or fails a request; see {@link PlacementError}. */
public final class PlacementException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final PlacementError error;

    public PlacementException(PlacementError error, String message) {
        this(error, message, null);
    }

    public PlacementException(PlacementError error, String message, Throwable cause) {
        // No stack trace: these errors are expected responses and are passed between threads.
        super(message, cause, false, false);
        this.error = error;
    }

    public PlacementError error() {
        return error;
    }
}
