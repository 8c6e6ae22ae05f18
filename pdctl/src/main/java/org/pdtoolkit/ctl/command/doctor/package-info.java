/** Commands for finding faults of members and of the cluster. */
package org.pdtoolkit.ctl.command.doctor;
