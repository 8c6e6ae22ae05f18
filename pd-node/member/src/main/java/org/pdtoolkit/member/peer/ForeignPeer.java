package org.pdtoolkit.member.peer;

import java.util.List;
import org.pdtoolkit.member.group.HistoryStamp;

/**
 * A peer with which this member exchanges no Raft messages.
 *
 * @param id the member that was dialled, or the id that the caller gave
 * @param urls the dialled URL, or the URLs that the caller gave
 * @param dialled whether this member opened the connection, so that the peer is known to be at the
 *     address of one of its members
 */
public record ForeignPeer(
        long id, List<String> urls, HistoryStamp stamp, Refusal reason, boolean dialled) {}
