/**
 * Interfaces to the Raft group's membership and leadership. Start with {@link
 * org.pdtoolkit.kv.group.Consensus}.
 */
package org.pdtoolkit.kv.group;
