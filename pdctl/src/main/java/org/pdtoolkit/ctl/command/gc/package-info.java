/** Commands for GC safe points and barriers. */
package org.pdtoolkit.ctl.command.gc;
