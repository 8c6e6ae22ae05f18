package org.pdtoolkit.member.peer;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.resolver.InetSocketAddressResolver;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
 * Finds the addresses of peers' host names anew for each connection, and away from the event loop:
 * a name server that does not answer must hold up nobody's heartbeats. Where it was out of reach
 * together with the peer, its answer may come long after the peer is back; then the address that
 * was right before is tried.
 *
 * <p>Thread: safe; a thread for each name under way.
 */
final class NameLookup extends AddressResolverGroup<InetSocketAddress> {
    /** An answer that takes longer is not waited for when an address is known. */
    private static final int PATIENCE_MILLIS = 500;

    /** Blocks; the machine's resolver and its cache, except in tests. */
    interface Names {
        InetAddress address(String host) throws UnknownHostException;
    }

    private final Names names;
    private final Map<String, InetAddress> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<InetAddress>> underWay = new ConcurrentHashMap<>();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("peer-names", true));

    NameLookup(Names names) {
        this.names = names;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetSocketAddressResolver(executor, new OffLoop(executor));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        super.close();
    }

    /** The answer to come, for all who ask meanwhile. */
    private CompletableFuture<InetAddress> lookUp(String host) {
        CompletableFuture<InetAddress> mine = new CompletableFuture<>();
        CompletableFuture<InetAddress> earlier = underWay.putIfAbsent(host, mine);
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

    private void ask(String host, CompletableFuture<InetAddress> answer) {
        InetAddress found = null;
        UnknownHostException failure = null;
        try {
            found = names.address(host);
            known.put(host, found);
        } catch (UnknownHostException e) {
            failure = e;
        }
        underWay.remove(host);
        if (threads.isShutdown()) {
            return; // the loop that would hear of it may have ended
        }
        if (failure == null) {
            answer.complete(found);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    private final class OffLoop extends InetNameResolver {
        private final EventExecutor loop;

        OffLoop(EventExecutor executor) {
            super(executor);
            this.loop = executor;
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            lookUp(host)
                    .whenComplete(
                            (found, failure) -> {
                                if (failure == null) {
                                    promise.trySuccess(found);
                                } else {
                                    promise.tryFailure(failure);
                                }
                            });
            InetAddress before = known.get(host);
            if (before != null) {
                loop.schedule(
                        () -> promise.trySuccess(before), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            throw new UnsupportedOperationException("one address is dialled at a time");
        }
    }
}
