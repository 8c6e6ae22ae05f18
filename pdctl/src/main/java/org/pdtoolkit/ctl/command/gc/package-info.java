/** Commands for safe points of garbage collection. */
package org.pdtoolkit.ctl.command.gc;
