package org.pdtoolkit.api;

/** Thrown if a document is not JSON, or does not fit its record. The message names the field. */
public final class InvalidJsonException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int QUOTED_CHARS_MAX = 40;

    public InvalidJsonException(String problem) {
        super(problem);
    }

    InvalidJsonException(String problem, Throwable cause) {
        super(problem, cause);
    }

    /** Returns the failure for a required field that a document lacks. */
    public static InvalidJsonException missing(String field) {
        return new InvalidJsonException("the field '" + field + "' is missing");
    }

    /**
     * Returns the failure for a value of another type.
     *
     * @param field empty for the whole document
     * @param json the value in JSON notation
     */
    public static InvalidJsonException mistyped(String field, String json, String expected) {
        String value =
                json.length() > QUOTED_CHARS_MAX
                        ? json.substring(0, QUOTED_CHARS_MAX) + "..."
                        : json;
        return new InvalidJsonException(
                field.isEmpty()
                        ? "expected " + expected + ", got " + value
                        : "the field '" + field + "' is " + value + "; expected " + expected);
    }
}
