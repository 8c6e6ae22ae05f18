package org.pdtoolkit.tests.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.Handshake;
import org.pdtoolkit.member.peer.MachineProbe;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.peer.Refusal;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * The simulated network. Any message may be dropped, delayed by seconds, duplicated or reordered,
 * and each direction of a link may be cut. Messages are never corrupted.
 *
 * <p>Forwarded proposals are never duplicated, because TCP does not duplicate and the upper layers
 * cannot detect a duplicate.
 *
 * <p>A member sends only to peers that have accepted its handshake. The handshake takes no time.
 */
final class Network {
    private static final long DELAY_MIN = 50 * World.MICRO;
    private static final long DELAY_MAX = 2 * World.MILLI;
    private static final long LATE_MAX = 2 * World.SECOND;
    private static final long REDIAL = World.SECOND;
    private static final long PROMOTION_PATIENCE = 5 * World.SECOND;
    private static final long SNAPSHOT_PATIENCE = 10 * World.SECOND;

    private final World world;
    private final MemberObserver observer;
    private final Map<Long, Node> byMember = new TreeMap<>();
    private final Map<Node, Port> ports = new LinkedHashMap<>();
    private final TreeMap<Integer, Integer> cut = new TreeMap<>();

    /** When each previously cut link was restored. */
    private final Map<Integer, Long> wholeSince = new HashMap<>();

    /** Paused nodes whose machines accept no connections, while the old ones still look open. */
    final List<Node> lostMachines = new ArrayList<>();

    /**
     * Whether members find each other by URL, which is needed where addresses change or two
     * processes may have the same member id. Otherwise every member is reachable by its id.
     */
    boolean routesByUrl;

    /** The limited links, by the member that they lead to. */
    final Map<Node, SlowLink> slowLinks = new LinkedHashMap<>();

    double loss;
    double repeat;
    double late;

    Network(World world, MemberObserver observer) {
        this.world = world;
        this.observer = observer;
    }

    void heal() {
        loss = 0;
        repeat = 0;
        late = 0;
        cut.keySet().forEach(link -> wholeSince.put(link, world.now()));
        cut.clear();
    }

    private static int link(Node from, Node to) {
        return from.number << 16 | to.number;
    }

    /** Cuts one direction of a link for the given time. Cuts of the same link may overlap. */
    void cut(Node from, Node to, long nanos) {
        cut.merge(link(from, to), 1, Integer::sum);
        world.at(
                nanos,
                "link",
                () -> {
                    cut.computeIfPresent(link(from, to), (l, n) -> n == 1 ? null : n - 1);
                    if (!isCut(from, to)) {
                        wholeSince.put(link(from, to), world.now());
                    }
                });
    }

    boolean isCut(Node from, Node to) {
        return cut.containsKey(link(from, to));
    }

    boolean isConnected(Node from, long peer) {
        return ports.get(from).connectedMillis(peer) >= 0;
    }

    long delay() {
        return late > 0 && world.chance(late)
                ? world.logUniform(DELAY_MIN, LATE_MAX)
                : world.between(DELAY_MIN, DELAY_MAX);
    }

    /** Dials the peers of {@code node} to which it is not connected, or which have removed it. */
    void reconnect(Node node) {
        Port port = ports.get(node);
        for (long peer : List.copyOf(routesByUrl ? port.peers.keySet() : byMember.keySet())) {
            Node to = port.connected(peer);
            if (to != null && to.handler.shouldRejectAsRemoved(port.memberId)) {
                port.links.remove(peer);
            }
            port.connect(peer);
        }
    }

    /** Returns the running node at one of the URLs, or null. */
    Node listeningAt(List<URI> urls) {
        for (Node node : ports.keySet()) {
            if (listens(node) && urls.stream().anyMatch(u -> u.getHost().equals(node.address))) {
                return node;
            }
        }
        return null;
    }

    /** A member with damaged storage runs, but has closed its peer port. */
    private boolean listens(Node node) {
        return node.isRunning() && !ports.get(node).closed;
    }

    /** Returns whether {@code to} would respond to a request of {@code from} now. */
    boolean responds(Node from, Node to) {
        return to != null && listens(to) && !to.isPaused() && !isCut(from, to) && !isCut(to, from);
    }

    /** Returns the network interface for a node's current process, from its start until it dies. */
    PeerNetwork port(Node self, PeerIdentity identity, PeerHandler handler) {
        Port port = new Port(self, identity, handler);
        byMember.put(identity.memberId(), self);
        ports.put(self, port);
        return port;
    }

    /** An accepted connection to one process of a peer. */
    private record Link(Node to, int life) {}

    private final class Port implements PeerNetwork {
        private final Node self;
        private final int life;
        private final PeerIdentity identity;
        private final PeerHandler handler;
        private boolean closed;
        private final long memberId;
        private final Map<Long, List<URI>> peers = new TreeMap<>();

        /** The peers that are not in the local member list yet. */
        private final Set<Long> strangers = new HashSet<>();

        private final Map<Long, Link> links = new HashMap<>();

        /** The earliest time of the next handshake with each peer that has not accepted one. */
        private final Map<Long, Long> redialAt = new HashMap<>();

        Port(Node self, PeerIdentity identity, PeerHandler handler) {
            this.self = self;
            this.identity = identity;
            life = self.life();
            memberId = identity.memberId();
            this.handler = handler;
            self.handler = handler;
        }

        @Override
        public void listen(InetSocketAddress address) {
            // A simulated node listens while it runs.
        }

        @Override
        public void setPeers(Map<Long, List<URI>> members) {
            strangers.removeIf(
                    id -> members.containsKey(id) || self.handler.shouldRejectAsRemoved(id));
            peers.keySet().retainAll(strangers);
            peers.putAll(members);
            peers.remove(memberId);
            if (routesByUrl) {
                links.keySet().retainAll(peers.keySet());
            }
        }

        @Override
        public void addPeer(long id, List<URI> urls) {
            if (id != memberId && peers.putIfAbsent(id, urls) == null) {
                strangers.add(id);
            }
        }

        private Node find(long peer, List<URI> urls) {
            return routesByUrl ? listeningAt(urls) : byMember.get(peer);
        }

        /** Returns the peer if a connection to its current process is open, or null. */
        private Node connected(long peer) {
            Link link = links.get(peer);
            return link != null && link.to().life() == link.life() ? link.to() : null;
        }

        /** Like {@link #connected}, but tries a handshake first if there is no connection. */
        private Node connect(long peer) {
            if (connected(peer) == null
                    && peer != memberId
                    && world.now() >= redialAt.getOrDefault(peer, 0L)) {
                Node to = find(peer, peers.getOrDefault(peer, List.of()));
                if (to != null && to != self && listens(to) && !isCut(self, to)) {
                    redialAt.put(peer, world.now() + REDIAL);
                    to.arrive(() -> shakeHands(peer, to));
                }
            }
            return connected(peer);
        }

        /** Runs on the accepting member. */
        private void shakeHands(long peer, Node to) {
            if (self.life() != life) {
                return;
            }
            Link link = new Link(to, to.life());
            Port other = ports.get(to);
            boolean peerPublished = self.handler.hasPublished(peer);
            Handshake.Reply reply = reply(peer, to);
            if (reply.refusal() == null && admits(to) && !to.handler.isMember(memberId)) {
                other.addPeer(memberId, self.handler.ownUrls().stream().map(URI::create).toList());
            }
            int promiseMillis = to.handler.promiseMillis();
            String url = SimulationOptions.peerUrlOf(to.address);
            self.enter(
                    life,
                    () -> {
                        if (Handshake.onReply(self.handler, peer, url, peerPublished, reply)) {
                            self.handler.onPromise(peer, promiseMillis);
                            links.put(peer, link);
                            redialAt.remove(peer);
                        } else {
                            world.count("net.handshake refused");
                            announceAfter(reply, to);
                        }
                    });
        }

        /** A dialler sends its history also after a refusal. */
        private void announceAfter(Handshake.Reply reply, Node to) {
            HistoryStamp stamp = handler.stamp();
            if (reply.refusal() == null) {
                to.arrive(() -> admits(to, stamp));
            } else if (reply.refusal() != Refusal.REMOVED) {
                ForeignPeer caller =
                        new ForeignPeer(memberId, handler.ownUrls(), stamp, reply.refusal(), false);
                to.arrive(() -> to.handler.onRefusedCaller(caller));
            }
        }

        private Handshake.Reply reply(long peer, Node to) {
            return Handshake.reply(ports.get(to).identity, to.handler, identity, peer);
        }

        private boolean admits(Node to) {
            return admits(to, handler.stamp());
        }

        /** Returns whether the peer takes a message with this stamp. Otherwise it hangs up. */
        private boolean admits(Node to, HistoryStamp stamp) {
            boolean admitted = Handshake.admit(to.handler, memberId, handler.ownUrls(), stamp);
            if (!admitted) {
                links.values().removeIf(link -> link.to() == to);
            }
            return admitted;
        }

        @Override
        public Optional<List<String>> announcedUrls(long peer) {
            if (!routesByUrl) {
                return PeerNetwork.super.announcedUrls(peer);
            }
            for (Port other : ports.values()) {
                if (other.memberId == peer
                        && other.self.life() == other.life
                        && other.connectedMillis(memberId) >= 0
                        && other.connected(memberId) == self) {
                    return Optional.of(other.handler.ownUrls());
                }
            }
            return Optional.empty();
        }

        @Override
        public long connectedMillis(long peer) {
            Node to = routesByUrl ? connected(peer) : byMember.get(peer);
            if (to == null || !listens(to) || isCut(self, to) || isCut(to, self)) {
                return -1;
            }
            long since = Math.max(self.startedAt(), to.startedAt());
            since = Math.max(since, wholeSince.getOrDefault(link(self, to), 0L));
            since = Math.max(since, wholeSince.getOrDefault(link(to, self), 0L));
            return (world.now() - since) / World.MILLI;
        }

        @Override
        public MachineProbe probeMachine(long peer) {
            boolean accepts =
                    connectedMillis(peer) >= 0 && !lostMachines.contains(byMember.get(peer));
            return () -> accepts;
        }

        @Override
        public CompletableFuture<Void> promote(long leader, long learner) {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            Node to = connect(leader);
            world.at(
                    PROMOTION_PATIENCE,
                    "promotion patience",
                    () ->
                            self.enter(
                                    life,
                                    () ->
                                            answer.completeExceptionally(
                                                    new KvException(KvError.TIMEOUT))));
            if (to != null && !isCut(self, to) && !world.chance(loss)) {
                world.at(delay(), "promotion", () -> to.arrive(() -> promote(to, learner, answer)));
            }
            return answer;
        }

        private void promote(Node to, long learner, CompletableFuture<Void> answer) {
            var unused =
                    to.handler
                            .promote(learner)
                            .whenComplete((members, failure) ->
                                    world.at(
                                            delay(),
                                            "promoted",
                                            () -> self.enter(life, () -> end(answer, failure))));
        }

        private static void end(CompletableFuture<Void> answer, Throwable failure) {
            if (failure == null) {
                answer.complete(null);
            } else {
                answer.completeExceptionally(failure);
            }
        }

        @Override
        public int peersUp() {
            return peers.size();
        }

        @Override
        public void flush() {
            // Messages are not buffered.
        }

        @Override
        public void send(List<Message> messages) {
            for (Message message : messages) {
                if (self.life() == life) {
                    send(message, observer.onSend(self, message));
                }
            }
        }

        private void send(Message message, Consumer<Node> arrival) {
            Node to = connect(message.to());
            boolean lost = to == null || isCut(self, to) || world.chance(loss);
            if (message.type() == MessageType.SNAP) {
                sendSnapshot(message, to, lost, arrival);
                return;
            }
            if (lost) {
                world.count("net.lost");
                if (message.type() == MessageType.APP && world.chance(0.5)) {
                    world.at(
                            delay(),
                            "unreachable",
                            () -> self.enter(life, () -> self.handler.onUnreachable(message.to())));
                }
                return;
            }
            deliver(message, to, arrival);
            if (message.type() != MessageType.PROP && world.chance(repeat)) {
                world.count("net.repeated");
                deliver(message, to, arrival);
            }
        }

        private void deliver(Message message, Node to, Consumer<Node> arrival) {
            int toLife = to.life();
            String what = message.type().toString();
            int promiseMillis = self.handler.promiseMillis();
            HistoryStamp stamp = handler.stamp();
            EntryProof proof =
                    message.from() == memberId ? handler.proofFor(message.to()) : EntryProof.NONE;
            SlowLink slow = message.type() == MessageType.APP ? slowLinks.get(to) : null;
            world.at(
                    slow == null ? delay() : slow.append(message),
                    what,
                    () -> {
                        world.trace(message.index() * 31 + message.term());
                        if (closed || ports.get(to).closed) {
                            return;
                        }
                        to.enter(
                                toLife,
                                () -> {
                                    boolean removed =
                                            to.handler.shouldRejectAsRemoved(message.from());
                                    // Sometimes deliver a removed member's message, because a
                                    // connection from before the removal may still be open.
                                    if ((!removed || world.chance(0.5)) && admits(to, stamp)) {
                                        // Before the message, tell the receiver how long the sender
                                        // rejects vote requests after hearing from a leader. The
                                        // real transport sends this duration in its handshake.
                                        to.handler.onPromise(message.from(), promiseMillis);
                                        arrival.accept(to);
                                        to.handler.onMessage(message, proof);
                                    }
                                });
                    });
        }

        private void sendSnapshot(Message message, Node to, boolean lost, Consumer<Node> arrival) {
            world.count("net.snapshots");
            Report report = new Report(message.to());
            world.at(SNAPSHOT_PATIENCE, "snapshot patience", () -> report.send(false));
            world.at(
                    delay(),
                    "snapshot",
                    () -> {
                        if (lost
                                || connected(message.to()) != to
                                || !admits(to)
                                || world.chance(loss)) {
                            report.send(false);
                            return;
                        }
                        self.enter(life, () -> stream(message, to, report, arrival));
                    });
        }

        private void stream(Message message, Node to, Report report, Consumer<Node> arrival) {
            int toLife = to.life();
            List<byte[]> pieces = new ArrayList<>();
            Message actual;
            try (PeerHandler.SnapshotSource source = self.handler.openSnapshot()) {
                actual = message.toBuilder().snapshot(source.snapshot()).build();
                for (byte[] piece = source.next(); piece != null; piece = source.next()) {
                    pieces.add(piece);
                }
            }
            int kept = world.chance(loss) ? (int) world.between(0, pieces.size() + 1) : -1;
            SlowLink slow = slowLinks.get(to);
            world.at(
                    slow == null ? delay() * 4 : slow.snapshot(pieces),
                    "snapshot content",
                    () ->
                            to.enter(
                                    toLife,
                                    () -> {
                                        arrival.accept(to);
                                        report.send(receive(actual, pieces, kept, to));
                                    }));
        }

        /**
         * @param kept the number of chunks after which the connection breaks, or -1 if it does not
         */
        private boolean receive(Message message, List<byte[]> pieces, int kept, Node to) {
            try (PeerHandler.SnapshotSink sink = to.handler.receiveSnapshot(message)) {
                for (int i = 0; i < pieces.size(); i++) {
                    if (i == kept) {
                        world.count("net.snapshots broken");
                        return false;
                    }
                    sink.stream().write(pieces.get(i));
                }
                sink.complete();
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Tells the sender of a snapshot, at most once, whether the transfer succeeded. */
        private final class Report {
            private final long to;
            private boolean sent;

            Report(long to) {
                this.to = to;
            }

            void send(boolean success) {
                if (!sent) {
                    sent = true;
                    world.at(
                            delay(),
                            "snapshot sent",
                            () -> self.enter(life, () -> self.handler.onSnapshotSent(to, success)));
                }
            }
        }

        @Override
        public Handshake.Reply probe(URI url, long peer, int timeoutMillis) throws IOException {
            Node to = find(peer, List.of(url));
            if (!responds(self, to)) {
                throw new IOException("no answer");
            }
            boolean peerPublished = handler.hasPublished(peer);
            Handshake.Reply reply = reply(peer, to);
            if (!Handshake.onReply(handler, peer, url.toString(), peerPublished, reply)) {
                throw new IOException("refused");
            }
            return reply;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
