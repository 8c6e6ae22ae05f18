package org.pdtoolkit.cluster.record;

/** Thrown when the value for a setting has the wrong JSON type or syntax. The message is Go's. */
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean ofDecoder;

    /**
     * Creates the exception.
     *
     * @param ofDecoder true if Go's JSON decoder reports this error, false if the setting's own
     *     type does; PD's HTTP status differs between the two
     */
    public InvalidSettingException(String text, boolean ofDecoder) {
        super(text, null, false, false);
        this.ofDecoder = ofDecoder;
    }

    public boolean ofDecoder() {
        return ofDecoder;
    }
}
