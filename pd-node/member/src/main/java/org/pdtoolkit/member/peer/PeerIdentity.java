package org.pdtoolkit.member.peer;

/**
 * This member's identity on the peer network.
 *
 * @param clusterId Raft cluster id, unsigned
 * @param memberId this member's id, unsigned
 */
public record PeerIdentity(long clusterId, long memberId) {}
