/**
 * One Raft member with its storage and peer transport. Does not depend on client APIs, placement or
 * the configuration file. Start with {@link org.pdtoolkit.member.NodeRuntime}.
 */
package org.pdtoolkit.member;
