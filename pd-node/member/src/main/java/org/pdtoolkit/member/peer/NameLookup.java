package org.pdtoolkit.member.peer;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Resolves a peer's host name for every connection attempt, off the event loop, so that an
 * unresponsive DNS server cannot delay heartbeats. If the DNS server was unreachable together with
 * the peer, a lookup may finish long after the peer is back. A slow lookup therefore falls back to
 * the last known addresses.
 *
 * <p>Thread-safe. Uses one thread per pending lookup.
 */
final class NameLookup implements AutoCloseable {
    /** How long to wait for a lookup before using the last known address. */
    private static final int PATIENCE_MILLIS = 500;

    /** A blocking resolver. Outside tests, this is the system resolver with its cache. */
    interface HostResolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final HostResolver names;
    private final Map<String, List<InetAddress>> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay =
            new ConcurrentHashMap<>();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("peer-names", true));

    NameLookup(HostResolver names) {
        this.names = names;
    }

    /** Returns all addresses of a host. The future's listeners run on {@code loop}. */
    Future<List<InetAddress>> resolve(String host, EventExecutor loop) {
        Promise<List<InetAddress>> promise = loop.newPromise();
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null && host.indexOf('%') < 0) {
            return promise.setSuccess(List.of(literal));
        }
        lookUp(host)
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        promise.trySuccess(found);
                    } else {
                        promise.tryFailure(failure);
                    }
                });
        List<InetAddress> before = known.get(host);
        if (before != null) {
            loop.schedule(() -> promise.trySuccess(before), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return promise;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** Starts a lookup, or returns the pending lookup for the same host. */
    private CompletableFuture<List<InetAddress>> lookUp(String host) {
        CompletableFuture<List<InetAddress>> mine = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> earlier = underWay.putIfAbsent(host, mine);
        if (earlier != null) {
            return earlier;
        }
        try {
            threads.execute(() -> ask(host, mine));
        } catch (RejectedExecutionException e) {
            mine.completeExceptionally(e);
        }
        return mine;
    }

    private void ask(String host, CompletableFuture<List<InetAddress>> answer) {
        List<InetAddress> found = null;
        UnknownHostException failure = null;
        try {
            found = List.of(names.addresses(host));
            known.put(host, found);
        } catch (UnknownHostException e) {
            failure = e;
        }
        underWay.remove(host);
        if (threads.isShutdown()) {
            return; // the listener's event loop may have shut down
        }
        if (failure == null) {
            answer.complete(found);
        } else {
            answer.completeExceptionally(failure);
        }
    }
}
