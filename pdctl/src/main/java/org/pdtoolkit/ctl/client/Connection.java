package org.pdtoolkit.ctl.client;

import java.time.Duration;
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
 */
public record Connection(
        List<Endpoint> endpoints,
        String cacert,
        String cert,
        String key,
        Duration timeout,
        Credentials credentials) {
    public Connection {
        List<Endpoint> resolved = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            resolved.add(endpoint.withTls(!cacert.isEmpty() || !cert.isEmpty()));
        }
        endpoints = List.copyOf(resolved);
    }

    /** Creates the settings for a connection without an etcd user. */
    public Connection(
            List<Endpoint> endpoints, String cacert, String cert, String key, Duration timeout) {
        this(endpoints, cacert, cert, key, timeout, Credentials.NONE);
    }

    /** Returns a copy with different endpoints. */
    public Connection withEndpoints(List<Endpoint> others) {
        return new Connection(others, cacert, cert, key, timeout, credentials);
    }

    /** Returns a copy with a different timeout. */
    public Connection withTimeout(Duration limit) {
        return new Connection(endpoints, cacert, cert, key, limit, credentials);
    }
}
