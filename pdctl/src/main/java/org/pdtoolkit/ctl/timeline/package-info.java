/**
 * Reads the members' histories, the elections and the audit log as one timeline. Start with {@link
 * org.pdtoolkit.ctl.timeline.Timeline}.
 */
package org.pdtoolkit.ctl.timeline;
