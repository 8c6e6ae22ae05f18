package org.pdtoolkit.wire;

/**
 * How user data, such as region keys, appears in the log: {@code security.redact-info-log}. Every
 * log statement that may contain user data passes that part through {@link #redact}.
 */
public enum Redaction {
    /** User data is logged unchanged. */
    OFF,
    /** User data is replaced by a question mark. */
    ON,
    /**
     * User data is enclosed in ‹ and ›, so that a tool can remove it later. These two characters
     * are doubled where they occur in the data.
     */
    MARKER;

    private static volatile Redaction current = OFF;

    /** Sets the mode of this process. */
    public static void use(Redaction mode) {
        current = mode;
    }

    /** Returns the mode of this process. */
    public static Redaction current() {
        return current;
    }

    /** Redacts user data according to the mode of this process. */
    public static String redact(Object data) {
        return current.apply(String.valueOf(data));
    }

    /** Redacts user data according to this mode. */
    public String apply(String data) {
        return switch (this) {
            case OFF -> data;
            case ON -> "?";
            case MARKER -> "‹" + data.replace("‹", "‹‹").replace("›", "››") + "›";
        };
    }
}
