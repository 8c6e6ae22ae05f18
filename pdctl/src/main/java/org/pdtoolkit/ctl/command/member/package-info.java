/** Commands for members, their health and logs, the leader and the timestamp allocators. */
package org.pdtoolkit.ctl.command.member;
