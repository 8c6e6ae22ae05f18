/**
 * One Raft member with its disk and its peers. It knows no client API, placement or configuration
 * file. Start with {@link org.pdtoolkit.member.NodeRuntime}.
 */
package org.pdtoolkit.member;
