/** Commands for regions, their keys and their load. */
package org.pdtoolkit.ctl.command.region;
