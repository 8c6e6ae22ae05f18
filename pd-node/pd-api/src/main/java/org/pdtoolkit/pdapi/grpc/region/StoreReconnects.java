package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.pdapi.grpc.Forwarding;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Makes running stores reconnect when the member list has new client URLs (ADR 0033), and when this
 * member has become the PD leader again.
 *
 * <p>Whenever TiKV reconnects, it reads the list, asks its hibernated regions for a heartbeat, and
 * opens a new region heartbeat stream. A stream that is older than a URL or from an earlier term is
 * therefore ended, and so is the timestamp stream on the same connection. TiKV notices that only
 * when it next sends on them, so its poll of the GC safe point, which it repeats and then
 * reconnects, is refused too. TiDB's connections and store heartbeats are not affected.
 *
 * <p>Thread-safe. Only {@link #awaitStores} blocks.
 */
public final class StoreReconnects implements ServerInterceptor {
    public static final long TICK_MILLIS = 250;

    private static final Logger LOG = LogManager.getLogger(StoreReconnects.class);

    /** The time for the followers, which TiKV asks first, to apply a change of the list. */
    private static final int SETTLE_TICKS = 4;

    /** The stores are spread over this time, because each reports all its regions again. */
    private static final int SPREAD_TICKS = 20;

    /** TiKV polls the GC safe point every 10 s. */
    private static final int NOTICE_TICKS = 48;

    private static final Status RECONNECT =
            Status.UNAVAILABLE.withDescription(
                    "the PD members or the leader's term have changed; reconnect");

    /**
     * A store's stream and connection, the client URLs that the store has read, and {@link
     * PdLeadership#endedTerms} at that time.
     */
    private record Client(
            RegionHeartbeatStream stream,
            SocketAddress address,
            Set<String> known,
            long endedTerms) {}

    /** A store whose stream was ended, and that has not come back. */
    private record Pending(Set<String> known, long untilTick) {}

    private final Consensus consensus;
    private final PdLeadership leadership;

    private final BiConsumer<Set<SocketAddress>, Status> endTimestampStreams;
    private final List<Client> clients = new ArrayList<>();
    private final Map<SocketAddress, Pending> pending = new ConcurrentHashMap<>();
    private Set<String> latest = Set.of();
    private Set<String> settled = Set.of();
    private long ticks;
    private long changedTick;
    private volatile boolean leaving;

    public StoreReconnects(
            HeartbeatStreams streams,
            Consensus consensus,
            PdLeadership leadership,
            BiConsumer<Set<SocketAddress>, Status> endTimestampStreams) {
        this.endTimestampStreams = endTimestampStreams;
        this.consensus = consensus;
        this.leadership = leadership;

        streams.openListener(this::onOpen);
    }

    private Set<String> urls(boolean withOwn) {
        return consensus.members().stream()
                .filter(member -> withOwn || member.id() != consensus.memberId())
                .flatMap(member -> member.clientUrls().stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private synchronized void onOpen(RegionHeartbeatStream stream, SocketAddress address) {
        // A store that was made to reconnect may just have missed a further change.
        clients.add(
                new Client(
                        stream,
                        address,
                        pending.isEmpty() ? urls(true) : settled,
                        leadership.endedTerms()));
        pending.remove(address);
    }

    /** Ends a share of the outdated streams. Call every {@link #TICK_MILLIS}. */
    public void tick() {
        List<Client> outdated;
        synchronized (this) {
            ticks++;
            pending.values().removeIf(store -> ticks > store.untilTick());
            clients.removeIf(client -> client.stream().hasEnded());
            Set<String> now = urls(true);
            if (!now.equals(latest)) {
                latest = now;
                changedTick = ticks;
            }
            if (ticks - changedTick >= SETTLE_TICKS || leaving) {
                settled = latest;
            }
            outdated =
                    clients.stream()
                            .filter(this::isOutdated)
                            .limit(leaving ? clients.size() : 1 + clients.size() / SPREAD_TICKS)
                            .toList();
            outdated.forEach(client ->
                    pending.put(
                            client.address(), new Pending(client.known(), ticks + NOTICE_TICKS)));
        }
        outdated.forEach(client -> client.stream().end(RECONNECT));
        if (!outdated.isEmpty()) {
            endTimestampStreams.accept(
                    outdated.stream().map(Client::address).collect(Collectors.toSet()), RECONNECT);
        }
    }

    /** A new term has no region heartbeats, and a store can reconnect only once it has begun. */
    private boolean isOutdated(Client client) {
        return !client.known().containsAll(settled)
                || (client.endedTerms() < leadership.endedTerms() && leadership.promoted());
    }

    /**
     * Delays this member's exit while stores depend on it for the member list. Takes at most 12 s.
     *
     * @param removed whether the member never returns. Otherwise only the stores count that know no
     *     other member
     */
    public void awaitStores(boolean removed) throws InterruptedException {
        if (!hasDependentStores(removed)) {
            return;
        }
        LOG.info("waiting before the exit until the stores have read the new member list");
        leaving = true;
        for (int i = 0; i < NOTICE_TICKS && hasDependentStores(removed); i++) {
            Thread.sleep(TICK_MILLIS);
        }
    }

    private synchronized boolean hasDependentStores(boolean removed) {
        Set<String> others = urls(false);
        return Stream.concat(
                        clients.stream()
                                .filter(client -> !client.stream().hasEnded())
                                .map(Client::known),
                        pending.values().stream().map(Pending::known))
                .anyMatch(known ->
                        !known.containsAll(others)
                                && (removed || Collections.disjoint(known, others)));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!pending.isEmpty()
                && isCallOf(call, PDGrpc.getGetGCSafePointMethod())
                && !Forwarding.isForwarded(headers)
                && pending.containsKey(addressOf(call, headers))) {
            call.close(RECONNECT, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }

    private static boolean isCallOf(ServerCall<?, ?> call, MethodDescriptor<?, ?> method) {
        return call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName());
    }

    /**
     * Returns the address that identifies a store's connection. A follower's connection carries the
     * calls of many clients, so a forwarded call gets an address that no connection has.
     */
    static SocketAddress addressOf(ServerCall<?, ?> call, Metadata headers) {
        SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return address == null || Forwarding.isForwarded(headers)
                ? new InetSocketAddress(0)
                : address;
    }
}
