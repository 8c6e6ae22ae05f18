/** The {@code doctor} command and its checks. */
package org.pdtoolkit.ctl.command.doctor;
