/** The {@code scheduler}, {@code operator} and {@code explain} commands. */
package org.pdtoolkit.ctl.command.schedule;
