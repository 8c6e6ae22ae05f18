package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.tidb.Tidb;

/**
 * The named cluster that a command runs against.
 *
 * @param name the context name; empty if no context is in use
 * @param production whether the cluster is marked as a production cluster
 * @param confirmAlways whether destructive commands need confirmation in scripts and pipes too
 * @param tidb the status address of a TiDB, or {@code off}; empty to find one through PD
 */
public record Context(String name, boolean production, boolean confirmAlways, String tidb) {
    /** No context: the cluster is identified only by its address. */
    public static final Context NONE = new Context("", false, false, "");

    /** Returns a copy with the value of {@code --tidb}, unless that is {@code null}. */
    Context withTidb(String flag) {
        return flag == null
                ? this
                : new Context(name, production, confirmAlways, Tidb.checked(flag));
    }
}
