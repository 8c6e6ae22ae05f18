package org.pdtoolkit.tests.burst;

/** The server broke HTTP/2, or gave a call a wrong response. No fault of a member excuses that. */
public final class ProtocolViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    ProtocolViolation(String message) {
        super(message);
    }

    static void require(boolean holds, String format, Object... values) {
        if (!holds) {
            throw new ProtocolViolation(format.formatted(values));
        }
    }
}
