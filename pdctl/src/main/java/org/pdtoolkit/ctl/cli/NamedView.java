package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.tidb.TableNames;

/** A result whose messages can mention tables, keys or regions. */
public interface NamedView extends View {
    /** Returns the result with the names of tables in its messages. */
    View withNames(TableNames names);
}
