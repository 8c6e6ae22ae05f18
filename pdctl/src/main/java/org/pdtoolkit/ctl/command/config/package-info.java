/** Commands for settings, placement rules and affinity groups. */
package org.pdtoolkit.ctl.command.config;
