/** The command {@code table}. */
package org.pdtoolkit.ctl.command.table;
