package org.pdtoolkit.ctl.client;

import java.util.Locale;

/**
 * The exit codes of pdctl. Scripts depend on the numbers, so their meanings never change.
 *
 * <p>A command that fails with {@link #CANNOT_CONNECT} is always safe to retry. A command that
 * fails with {@link #UNKNOWN_OUTCOME} may already have taken effect.
 */
public enum ExitCode {
    OK(0, "the command succeeded"),
    FAILED(1, "the server rejected the command"),
    USAGE(2, "invalid command line; no request was sent"),
    NOT_FOUND(3, "the requested object does not exist"),
    CANNOT_CONNECT(4, "no PD was reachable, or TLS failed; nothing was changed"),
    UNKNOWN_OUTCOME(5, "timed out; the command may or may not have taken effect"),
    NO_LEADER(6, "the cluster currently has no leader or no quorum"),
    REFUSED(7, "a precondition is not met"),
    PERMISSION(8, "permission denied"),
    PARTIAL(9, "the command partly failed, or a check such as doctor or config diff has findings"),
    INTERRUPTED(130, "interrupted by Ctrl-C"),
    BROKEN_PIPE(141, "the output pipe was closed");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    /** Returns the process exit status. */
    public int number() {
        return number;
    }

    /** Returns the description shown in the man page. */
    public String meaning() {
        return meaning;
    }

    /** Returns the name of this code in JSON errors, for example {@code not_found}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
