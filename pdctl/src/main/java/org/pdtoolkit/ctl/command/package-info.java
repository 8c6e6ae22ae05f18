/**
 * The command tree, which drives parsing, help, completion and the man pages. To keep startup fast,
 * a top-level command is only built when it is used. Start with {@link
 * org.pdtoolkit.ctl.command.CommandTree}.
 */
package org.pdtoolkit.ctl.command;
