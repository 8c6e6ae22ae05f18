/**
 * Commands for settings, placement rules and affinity groups. For settings files, start with {@link
 * org.pdtoolkit.ctl.command.config.SettingsPlan}.
 */
package org.pdtoolkit.ctl.command.config;
