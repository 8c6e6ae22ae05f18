package org.pdtoolkit.member.peer;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.raft.Message;

/**
 * The network between members: {@link PeerTransport} or a simulation.
 *
 * <p>The consensus thread calls {@link #send} and {@link #flush}, and the apply thread calls {@link
 * #setPeers}. The code that starts and stops the node calls the other methods.
 */
public interface PeerNetwork extends AutoCloseable {
    /**
     * Listens on one address.
     *
     * @throws BindException if the address is in use
     */
    void listen(InetSocketAddress address) throws BindException;

    /** Sets the current members, and closes the streams to former members. */
    void setPeers(Map<Long, List<URI>> members);

    /**
     * Adds a peer that may not be in the local member list yet. It stays until it is known to be
     * removed.
     */
    void addPeer(long id, List<URI> urls);

    /** Sends a message without entries at once, or drops it. Thread-safe, unlike {@link #send}. */
    default void sendNow(Message message) {
        send(List.of(message));
    }

    /**
     * Returns how long the connection that carries heartbeats to the peer (the control stream) has
     * been up, or a negative value if it is down.
     */
    long connectedMillis(long peer);

    /**
     * Returns the peer URLs that the peer announced when it connected to this member, or empty if
     * it has no connection to this member. The default suits a network with symmetric links.
     */
    default Optional<List<String>> announcedUrls(long peer) {
        return connectedMillis(peer) < 0 ? Optional.empty() : Optional.of(List.of());
    }

    /** Starts to probe the machine at the other end of the control stream, without blocking. */
    MachineProbe probeMachine(long peer);

    /**
     * Asks the leader to promote a learner, without blocking. Fails with the errors of {@code
     * MemberChanges}.
     */
    CompletableFuture<Void> promote(long leader, long learner);

    /** Returns the number of peers whose heartbeat connection (the control stream) is up. */
    int peersUp();

    /** Returns the traffic counters. */
    default PeerTraffic traffic() {
        return new PeerTraffic();
    }

    /**
     * Queues messages for {@link #flush}. For a snapshot message, reads the snapshot's data from
     * the {@link PeerHandler} and later reports to that handler whether it was delivered.
     */
    void send(List<Message> messages);

    void flush();

    /**
     * Performs a handshake with the peer at {@code url}, passes the response to {@link
     * Handshake#onReply}, and returns it. Each network operation blocks for at most {@code
     * timeoutMillis}.
     *
     * @throws IOException if the peer does not respond, or either member refuses the other
     */
    Handshake.Reply probe(URI url, long peer, int timeoutMillis) throws IOException;

    @Override
    void close();
}
