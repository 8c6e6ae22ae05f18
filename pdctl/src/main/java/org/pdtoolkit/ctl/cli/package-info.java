/**
 * What every command uses: its description, its arguments, the settings and the session. Start with
 * {@link org.pdtoolkit.ctl.cli.Node}.
 */
package org.pdtoolkit.ctl.cli;
