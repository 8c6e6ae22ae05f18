/**
 * The contracts of the Raft group: its members, its leader, and changes of both. Start with {@link
 * org.pdtoolkit.kv.group.Consensus}.
 */
package org.pdtoolkit.kv.group;
