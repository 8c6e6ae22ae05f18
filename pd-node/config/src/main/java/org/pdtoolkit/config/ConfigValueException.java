package org.pdtoolkit.config;

/** Thrown for an invalid option value. The message says what was expected. */
public final class ConfigValueException extends Exception {
    private static final long serialVersionUID = 1L;

    public ConfigValueException(String message) {
        super(message, null, false, false);
    }
}
