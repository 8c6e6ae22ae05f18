/**
 * The consensus, apply and watch loops of a member. Data flows one way: proposal → mailbox → Raft →
 * Ready → log (fsync) → peers → committed → apply → one batch {data, applied index} → response and
 * events. Start with {@link org.pdtoolkit.member.loop.ConsensusLoop}.
 */
package org.pdtoolkit.member.loop;
