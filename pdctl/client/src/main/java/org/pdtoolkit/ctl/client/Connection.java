package org.pdtoolkit.ctl.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The connection settings for a cluster.
 *
 * @param endpoints the client URLs, tried in order; those without a scheme use https if a CA or a
 *     certificate is given
 * @param cacert the PEM file of trusted CAs; empty for the JDK's trust store
 * @param cert the PEM file of the client certificate; empty for none
 * @param key the PEM file of the client key; empty for none
 * @param timeout the timeout for one request to one member
 * @param credentials the etcd user to authenticate as
 * @param transport carries all requests; {@code null} to use the network directly
 */
public record Connection(
        List<Endpoint> endpoints,
        String cacert,
        String cert,
        String key,
        Duration timeout,
        Credentials credentials,
        Transport transport) {
    public Connection {
        List<Endpoint> resolved = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            resolved.add(endpoint.withTls(!cacert.isEmpty() || !cert.isEmpty()));
        }
        endpoints = List.copyOf(resolved);
    }

    /** Creates the settings for a connection over the network. */
    public Connection(
            List<Endpoint> endpoints,
            String cacert,
            String cert,
            String key,
            Duration timeout,
            Credentials credentials) {
        this(endpoints, cacert, cert, key, timeout, credentials, null);
    }

    /** Creates the settings for a connection without an etcd user. */
    public Connection(
            List<Endpoint> endpoints, String cacert, String cert, String key, Duration timeout) {
        this(endpoints, cacert, cert, key, timeout, Credentials.NONE);
    }

    /** Returns a copy with different endpoints. */
    public Connection withEndpoints(List<Endpoint> others) {
        return new Connection(others, cacert, cert, key, timeout, credentials, transport);
    }

    /** Returns a copy with a different timeout. */
    public Connection withTimeout(Duration limit) {
        return new Connection(endpoints, cacert, cert, key, limit, credentials, transport);
    }

    /** Returns a copy with a different transport. */
    public Connection withTransport(Transport other) {
        return new Connection(endpoints, cacert, cert, key, timeout, credentials, other);
    }

    /** Returns the URL of a status address of TiDB or TiFlash, which use TLS if PD does. */
    public Endpoint component(String address) {
        boolean tls = endpoints.stream().anyMatch(pd -> pd.base().startsWith("https:"));
        String scheme = address.contains("://") ? "" : tls ? "https://" : "http://";
        return Endpoint.parseList(scheme + address).get(0);
    }

    /** Returns a transport to such an address, with the TLS files but without the etcd user. */
    public Transport toComponent(Endpoint server, Duration limit) {
        return Transport.network(new Connection(List.of(server), cacert, cert, key, limit));
    }

    /** Returns whether responses come from a debug bundle, so that waiting changes nothing. */
    public boolean isOffline() {
        return transport != null && transport.recordedAt().isPresent();
    }

    /** Returns the current time, or under {@code --bundle} the time of the bundle. */
    public Instant now() {
        return isOffline() ? transport.recordedAt().orElseThrow() : Instant.now();
    }
}
