package org.pdtoolkit.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Specifies how a member without data discovers the other initial members. */
public sealed interface DiscoverySettings {

    /**
     * Discovery through the key-value store of a running cluster (etcd's v3 discovery).
     *
     * @param endpoints the discovery cluster's endpoints, each {@code host:port} or a URL
     * @param token identifies the new cluster in the discovery cluster
     * @param login the credentials for the discovery cluster
     */
    record Registry(
            List<String> endpoints,
            String token,
            Optional<Login> login,
            Transport transport,
            Timeouts times)
            implements DiscoverySettings {}

    /** Credentials. {@code toString} omits the password. */
    record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    /**
     * TLS settings for discovery endpoints.
     *
     * @param plainText whether endpoints given as {@code host:port} are used without TLS
     * @param acceptAnyCertificate whether to skip certificate verification; for testing only
     * @param authorities the PEM file with the CA certificates; if empty, the system's CAs are used
     * @param cert the PEM file with the client certificate; present if and only if {@code key} is
     *     present
     */
    record Transport(
            boolean plainText,
            boolean acceptAnyCertificate,
            Optional<Path> authorities,
            Optional<Path> cert,
            Optional<Path> key) {}

    /** Timeouts and keepalive settings for discovery endpoints, in milliseconds. */
    record Timeouts(
            long dialMillis, long requestMillis, long keepaliveMillis, long keepaliveTimeout) {}

    /**
     * Discovery through a token URL (etcd's v2 discovery).
     *
     * @param proxy the HTTP proxy to use
     * @param fallBackToProxy whether the node runs as a proxy if the cluster is already full
     */
    record TokenUrl(URI url, Optional<URI> proxy, boolean fallBackToProxy)
            implements DiscoverySettings {}

    /**
     * Discovery through DNS SRV records.
     *
     * @param domain {@code dns:///domain} or {@code dns://server[:port]/domain}
     * @param service the suffix of the service name
     */
    record Srv(URI domain, Optional<String> service) implements DiscoverySettings {}
}
