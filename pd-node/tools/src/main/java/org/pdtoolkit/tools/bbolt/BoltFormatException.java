package org.pdtoolkit.tools.bbolt;

import java.io.IOException;

/** Thrown when a bbolt file is truncated or damaged. The message gives the cause. */
public final class BoltFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    public BoltFormatException(String message) {
        super(message);
    }
}
