package org.pdtoolkit.ctl.cli;

/**
 * Which cluster this is to its user.
 *
 * @param name empty when nobody gave it one
 * @param production whether a mistake would hurt others
 */
public record Context(String name, boolean production) {
    /** A cluster that is known by its address only. */
    public static final Context NONE = new Context("", false);
}
