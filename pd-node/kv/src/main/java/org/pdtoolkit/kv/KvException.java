package org.pdtoolkit.kv;

import java.util.concurrent.CompletionException;

/** Signals that a request was rejected or that its outcome is unknown; see {@link KvError}. */
public final class KvException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final KvError error;

    public KvException(KvError error) {
        this(error, error.name());
    }

    public KvException(KvError error, String message) {
        // Omit the stack trace: these errors are expected responses and are passed between threads.
        super(message, null, false, false);
        this.error = error;
    }

    public KvError error() {
        return error;
    }

    /** Returns the cause of a failed future, without {@link CompletionException} wrappers. */
    public static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
