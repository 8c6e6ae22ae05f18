/**
 * Infrastructure shared by all commands: command definitions, argument parsing, settings and the
 * session. Start with {@link org.pdtoolkit.ctl.cli.CommandNode}.
 */
package org.pdtoolkit.ctl.cli;
