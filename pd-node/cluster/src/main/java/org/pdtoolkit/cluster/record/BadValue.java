package org.pdtoolkit.cluster.record;

/** A value that a setting cannot have, in the words of Go's decoder. */
public final class BadValue extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean ofDecoder;

    /**
     * @param ofDecoder whether Go's decoder refuses it; else the setting's own type does
     */
    public BadValue(String text, boolean ofDecoder) {
        super(text, null, false, false);
        this.ofDecoder = ofDecoder;
    }

    public boolean ofDecoder() {
        return ofDecoder;
    }
}
