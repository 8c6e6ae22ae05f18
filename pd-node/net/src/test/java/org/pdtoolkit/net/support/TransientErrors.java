package org.pdtoolkit.net.support;

import java.util.regex.Pattern;

/**
 * The only failures that a test may retry: time-outs and "not leader", which a busy machine causes
 * by itself. Retrying any other failure would hide a race.
 */
public final class TransientErrors {
    private static final Pattern TIME_OUT = Pattern.compile("(?i)timed out|deadline[ _]?exceeded");
    private static final Pattern NOT_LEADER =
            Pattern.compile(
                    "not leader|no leader|leader is nil|leader changed"
                            + "|timestamp in memory isn't initialized");

    private TransientErrors() {}

    /** Returns whether an error message reports a time-out, or a member that does not lead. */
    public static boolean matches(String message) {
        return TIME_OUT.matcher(message).find() || NOT_LEADER.matcher(message).find();
    }
}
