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
import java.util.regex.Pattern;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * Calls to servers whose host {@link URI} does not take for one, such as {@code tidb_pd_1}. gRPC
 * and Java's HTTP client both insist on a host that it does.
 */
public final class Outbound {
    private static final String SCHEME = "host";

    private Outbound() {}

    /** A channel to this URL's host and port; who calls it chooses TLS or plain text. */
    // There is no other way to give one channel a resolver that is an object and not a name.
    @SuppressWarnings("deprecation")
    public static NettyChannelBuilder grpc(MemberUrl url) {
        if (isHost(url)) {
            return NettyChannelBuilder.forAddress(url.host(), url.port());
        }
        return NettyChannelBuilder.forTarget(SCHEME + ":///")
                .nameResolverFactory(new Resolvers(url));
    }

    /**
     * The same place, with the address of the host instead of its name if need be; then it blocks
     * for as long as the machine's resolver takes.
     *
     * @param url with scheme, host and port, and what else a request needs
     * @throws IllegalArgumentException it cannot be asked over HTTP
     */
    public static URI http(String url) {
        URI uri = URI.create(url);
        if (uri.getHost() != null) {
            return uri;
        }
        String authority = uri.getRawAuthority();
        if (authority == null) {
            throw new IllegalArgumentException("no host in " + url);
        }
        String name = authority.replaceFirst(":\\d*$", "");
        try {
            String address = InetAddress.getByName(name).getHostAddress();
            String host = address.indexOf(':') < 0 ? address : "[" + address + "]";
            return URI.create(url.replaceFirst(Pattern.quote(name), host));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("unknown host " + name, e);
        }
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

    /** Asks the machine's resolver again whenever a connection has failed. */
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
                            InetAddress address = InetAddress.getByName(url.host());
                            found =
                                    StatusOr.fromValue(
                                            List.of(
                                                    new EquivalentAddressGroup(
                                                            new InetSocketAddress(
                                                                    address, url.port()))));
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
