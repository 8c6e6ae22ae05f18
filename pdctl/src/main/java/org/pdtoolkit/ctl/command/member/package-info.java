/** Commands for members, health, log levels, the leader and TSO allocators. */
package org.pdtoolkit.ctl.command.member;
