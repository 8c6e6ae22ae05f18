/**
 * pdctl, a command-line client and interactive shell for PD's HTTP API. It works with both pd-node
 * and pd-server.
 *
 * <p>{@link org.pdtoolkit.ctl.Main} runs a single command, a script or the shell. Package
 * dependencies go one way: {@code client} ← {@code render} ← {@code command} ← {@code shell} ← this
 * package.
 */
package org.pdtoolkit.ctl;
