package org.pdtoolkit.units;

/** Thrown if a certificate or key file cannot be used. The message names the file and the cause. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public TlsFileException(String message, Throwable cause) {
        super(message, cause);
    }

    public TlsFileException(String message) {
        super(message);
    }
}
