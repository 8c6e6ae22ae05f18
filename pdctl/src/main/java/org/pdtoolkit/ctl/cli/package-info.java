/**
 * Infrastructure shared by all commands: command definitions, argument parsing, settings and the
 * session. Start with {@link org.pdtoolkit.ctl.cli.Node}.
 */
package org.pdtoolkit.ctl.cli;
