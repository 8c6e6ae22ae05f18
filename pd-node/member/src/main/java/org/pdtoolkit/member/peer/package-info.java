/**
 * The peer protocol: versioned streams of size-limited, CRC-checked frames between members.
 *
 * <p>Each member dials every other member. It opens a control stream for small messages, a bulk
 * stream for log entries and a separate stream for each snapshot, so that bulk data never delays
 * heartbeats. Start with {@link org.pdtoolkit.member.peer.PeerTransport}. {@link
 * org.pdtoolkit.member.peer.PeerFrame} describes the formats.
 */
package org.pdtoolkit.member.peer;
