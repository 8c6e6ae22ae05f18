package org.pdtoolkit.ctl.cli;

/**
 * The named cluster that a command runs against.
 *
 * @param name the context name; empty if no context is in use
 * @param production whether the cluster is marked as a production cluster
 * @param confirmAlways whether destructive commands need confirmation in scripts and pipes too
 */
public record Context(String name, boolean production, boolean confirmAlways) {
    /** No context: the cluster is identified only by its address. */
    public static final Context NONE = new Context("", false, false);
}
