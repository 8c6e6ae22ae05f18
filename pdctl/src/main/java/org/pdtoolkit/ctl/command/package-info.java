/**
 * The tree of all commands, which feeds parsing, help, completion and the manual. Each noun is
 * built only when it is named, because building all would show in the start-up time. Start with
 * {@link org.pdtoolkit.ctl.command.CommandTree}.
 */
package org.pdtoolkit.ctl.command;
