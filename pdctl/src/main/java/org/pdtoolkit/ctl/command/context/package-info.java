/** Commands for named clusters in the configuration file. */
package org.pdtoolkit.ctl.command.context;
