/**
 * {@code debug bundle}: collects a cluster's data and removes secrets from it. Start at {@link
 * org.pdtoolkit.ctl.command.debug.DebugCommand}. All data passes {@link
 * org.pdtoolkit.ctl.command.debug.Sanitizer} on its way into the archive.
 */
package org.pdtoolkit.ctl.command.debug;
