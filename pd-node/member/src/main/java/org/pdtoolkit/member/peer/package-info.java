/**
 * The peer port: framed, versioned, CRC-checked and bounded streams between members.
 *
 * <p>Each member dials every other one: a control stream for small messages, a bulk stream for log
 * entries, and a stream of its own for each snapshot, so that a heartbeat never waits behind
 * either. Start with {@link org.pdtoolkit.member.peer.PeerTransport}; the formats are in {@link
 * org.pdtoolkit.member.peer.PeerFrame}.
 */
package org.pdtoolkit.member.peer;
