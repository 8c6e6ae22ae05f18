package org.pdtoolkit.net.errors;

/** Formats an exception and its causes as a single log line. */
public final class CauseChain {
    private CauseChain() {}

    /**
     * Returns the exception followed by the messages of its causes, without repetitions. The real
     * cause of a connection failure, such as an untrusted certificate, is often wrapped in a
     * generic "io exception".
     */
    public static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder(failure.toString());
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            String more = cause.getMessage();
            if (more != null && text.indexOf(more) < 0) {
                text.append(": ").append(more);
            }
        }
        return text.toString();
    }
}
