/** Commands for the cluster as a whole. */
package org.pdtoolkit.ctl.command.cluster;
