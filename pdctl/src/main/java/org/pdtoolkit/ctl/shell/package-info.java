/**
 * The interactive shell: prompt, history, completion from the live cluster.
 *
 * <p>Start reading at {@link org.pdtoolkit.ctl.shell.Shell}.
 */
package org.pdtoolkit.ctl.shell;
