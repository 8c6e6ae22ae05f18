package org.pdtoolkit.server.proxy;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.net.rest.AccessRules;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * The settings of a proxy.
 *
 * @param listen the addresses on which clients connect
 * @param portTls the TLS files of the client port
 * @param tls the TLS files for connections to members
 * @param dataDir the node's data directory
 * @param endpoints client URLs from which to fetch the member list; empty to use peer URLs
 * @param readOnly whether writes are rejected
 * @param access the origins and hosts whose HTTP requests are served
 * @param times the timeouts and intervals
 */
public record ProxySettings(
        List<InetSocketAddress> listen,
        Optional<TlsFiles> portTls,
        Optional<TlsFiles> tls,
        Path dataDir,
        List<String> endpoints,
        boolean readOnly,
        AccessRules access,
        Times times) {
    public ProxySettings {
        listen = List.copyOf(listen);
        endpoints = List.copyOf(endpoints);
    }

    /**
     * The proxy's timeouts and intervals.
     *
     * @param failureWait how long an unreachable member is skipped
     * @param refresh the interval between refreshes of the member list
     * @param dial the timeout for connecting to a member
     * @param write the timeout for a member to accept the next part of a request; HTTP/1.1 only
     * @param read the timeout for a member to send the next part of a response; zero for no limit;
     *     HTTP/1.1 only
     */
    public record Times(
            Duration failureWait, Duration refresh, Duration dial, Duration write, Duration read) {
        /** Returns etcd's defaults. */
        public static Times defaults() {
            return new Times(
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(5),
                    Duration.ZERO);
        }
    }
}
