package org.pdtoolkit.net.port;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * Prepares outgoing connections. All gRPC channels to other processes start here, so that they
 * report a broken connection as UNAVAILABLE.
 *
 * <p>Host names that {@link URI} rejects, such as {@code tidb_pd_1}, work too, although gRPC would
 * require a host that {@code URI} accepts.
 */
public final class Outbound {
    private static final String SCHEME = "host";

    private Outbound() {}

    /**
     * Returns a channel builder for the URL's host and port. The caller chooses TLS or plaintext.
     */
    public static NettyChannelBuilder grpc(MemberUrl url) {
        return isHost(url)
                ? intercept(NettyChannelBuilder.forAddress(url.host(), url.port()))
                : grpc(new Resolvers(url));
    }

    /** Returns a builder for a channel that gets its addresses from its own resolver. */
    // Use the deprecated nameResolverFactory method, because no other method sets a resolver for a
    // single channel.
    @SuppressWarnings("deprecation")
    public static NettyChannelBuilder grpc(NameResolver.Factory resolvers) {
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

        Resolvers(MemberUrl url) {
            this.url = url;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
            return new Resolver(url, arguments.getOffloadExecutor());
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }
    }

    /** Resolves the host with the system resolver, and again after each connection failure. */
    private static final class Resolver extends NameResolver {
        private final MemberUrl url;
        private final Executor executor;
        private Listener2 listener;

        Resolver(MemberUrl url, Executor executor) {
            this.url = url;
            this.executor = executor;
        }

        @Override
        public String getServiceAuthority() {
            return url.host() + ":" + url.port();
        }

        @Override
        public void start(Listener2 told) {
            listener = told;
            refresh();
        }

        @Override
        public void refresh() {
            executor.execute(
                    () -> {
                        StatusOr<List<EquivalentAddressGroup>> found;
                        try {
                            found =
                                    StatusOr.fromValue(
                                            Stream.of(InetAddress.getAllByName(url.host()))
                                                    .map(
                                                            address ->
                                                                    new InetSocketAddress(
                                                                            address, url.port()))
                                                    .map(EquivalentAddressGroup::new)
                                                    .toList());
                        } catch (UnknownHostException e) {
                            found =
                                    StatusOr.fromStatus(
                                            Status.UNAVAILABLE
                                                    .withDescription("unknown host " + url.host())
                                                    .withCause(e));
                        }
                        listener.onResult(
                                ResolutionResult.newBuilder().setAddressesOrError(found).build());
                    });
        }

        @Override
        public void shutdown() {}
    }
}
