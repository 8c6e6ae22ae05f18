package org.pdtoolkit.cluster.record;

/**
 * Thrown when the value for a setting has the wrong JSON type or syntax. The message matches the
 * error that PD's Go code returns.
 */
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean ofDecoder;

    /**
     * Creates the exception.
     *
     * @param ofDecoder true if in PD this error comes from Go's JSON decoder, false if it comes
     *     from the parser of the setting's type; PD returns a different HTTP status for each
     */
    public InvalidSettingException(String text, boolean ofDecoder) {
        super(text, null, false, false);
        this.ofDecoder = ofDecoder;
    }

    public boolean ofDecoder() {
        return ofDecoder;
    }
}
