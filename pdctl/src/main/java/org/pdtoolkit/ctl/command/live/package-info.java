/** Commands for following a cluster over time. */
package org.pdtoolkit.ctl.command.live;
