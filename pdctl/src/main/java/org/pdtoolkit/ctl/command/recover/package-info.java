/**
 * {@code pdctl recover}, which prints the steps out of an outage and keeps no state between runs.
 * Start with {@link org.pdtoolkit.ctl.command.recover.RecoverCommand}.
 */
package org.pdtoolkit.ctl.command.recover;
