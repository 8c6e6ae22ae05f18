/**
 * The members of the group, the rules for changing them, and the state of Raft as other threads see
 * it. Start with {@link org.pdtoolkit.member.group.Membership}.
 */
package org.pdtoolkit.member.group;
