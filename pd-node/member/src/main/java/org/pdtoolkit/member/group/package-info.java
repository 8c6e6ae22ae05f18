/**
 * The member list, the validation of membership changes, and the Raft state shared between threads.
 * Start with {@link org.pdtoolkit.member.group.Membership}.
 */
package org.pdtoolkit.member.group;
