/**
 * Both sides of the leader's {@link org.pdtoolkit.kv.group.Fence} (ADR 0002): the heartbeats that
 * extend it, each voter's promise not to vote meanwhile, and the campaign when that promise ends.
 */
package org.pdtoolkit.member.fence;
