/** Commands for schedulers, operators and the reasons for them. */
package org.pdtoolkit.ctl.command.schedule;
