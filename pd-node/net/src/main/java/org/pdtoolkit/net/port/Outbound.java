package org.pdtoolkit.net.port;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Prepares outgoing connections. All gRPC channels to other processes start here, so that they
 * report a broken connection as UNAVAILABLE.
 *
 * <p>Host names that {@link URI} rejects, such as {@code tidb_pd_1}, work too, although gRPC would
 * require a host that {@code URI} accepts.
 */
public final class Outbound {
    private static final String SCHEME = "host";

    /** The threads that look up host names, which blocks. */
    private static final BackgroundPool LOOKUPS = new BackgroundPool("host-names", 8, 10_000);

    private Outbound() {}

    /**
     * Returns a channel builder for the URL's host and port. The caller chooses TLS or plaintext.
     */
    public static NettyChannelBuilder grpc(MemberUrl url) {
        return isHost(url)
                ? intercept(NettyChannelBuilder.forAddress(url.host(), url.port()))
                : grpc(new Resolvers(url, () -> resolve(url.host())));
    }

    /** Returns a builder for a channel to one address of the URL's host. */
    public static NettyChannelBuilder grpc(MemberUrl url, InetAddress address) {
        return grpc(new Resolvers(url, () -> CompletableFuture.completedFuture(List.of(address))));
    }

    /** Looks up a host on another thread. Fails with the status UNAVAILABLE if it is unknown. */
    public static CompletableFuture<List<InetAddress>> resolve(String host) {
        InetAddress literal =
                host.contains("%") ? null : NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        return LOOKUPS.submit(() -> {
            try {
                return List.of(InetAddress.getAllByName(host));
            } catch (UnknownHostException e) {
                throw Status.UNAVAILABLE
                        .withDescription("unknown host " + host)
                        .withCause(e)
                        .asRuntimeException();
            }
        });
    }

    // Use the deprecated nameResolverFactory method, because no other method sets a resolver for a
    // single channel.
    @SuppressWarnings("deprecation")
    private static NettyChannelBuilder grpc(NameResolver.Factory resolvers) {
        return intercept(NettyChannelBuilder.forTarget(resolvers.getDefaultScheme() + ":///"))
                .nameResolverFactory(resolvers);
    }

    private static NettyChannelBuilder intercept(NettyChannelBuilder builder) {
        return builder.intercept(new ConnectionErrorInterceptor());
    }

    private static boolean isHost(MemberUrl url) {
        return URI.create(url.toString()).getHost() != null;
    }

    private static final class Resolvers extends NameResolver.Factory {
        private final MemberUrl url;
        private final Supplier<CompletableFuture<List<InetAddress>>> lookup;

        Resolvers(MemberUrl url, Supplier<CompletableFuture<List<InetAddress>>> lookup) {
            this.url = url;
            this.lookup = lookup;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
            return new Resolver();
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        /** Looks up the host at the start, and again after each connection failure. */
        private final class Resolver extends NameResolver {
            private Listener2 listener;

            @Override
            public String getServiceAuthority() {
                return url.host() + ":" + url.port();
            }

            @Override
            public void start(Listener2 listener) {
                this.listener = listener;
                refresh();
            }

            @Override
            public void refresh() {
                CompletableFuture<?> unused = lookup.get().whenComplete(this::deliver);
            }

            private void deliver(List<InetAddress> addresses, Throwable failure) {
                StatusOr<List<EquivalentAddressGroup>> found =
                        failure != null
                                ? StatusOr.fromStatus(Status.fromThrowable(failure))
                                : StatusOr.fromValue(
                                        addresses.stream()
                                                .map(address ->
                                                        new InetSocketAddress(address, url.port()))
                                                .map(EquivalentAddressGroup::new)
                                                .toList());
                listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(found).build());
            }

            @Override
            public void shutdown() {}
        }
    }
}
