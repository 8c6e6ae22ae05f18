/**
 * The interactive shell: prompt, history, and completion from the running cluster.
 *
 * <p>Start with {@link org.pdtoolkit.ctl.shell.Shell}.
 */
package org.pdtoolkit.ctl.shell;
