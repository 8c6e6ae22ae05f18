package org.pdtoolkit.server.start;

import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.server.start.discovery.Discovery;

/**
 * Determines the cluster of a member with an empty data directory, using the method that the
 * configuration selects: {@code --join}, a static list or discovery. At most one is configured.
 */
public final class ConfiguredColdStart implements ColdStart {
    private static final String EXISTING = "existing";

    private final NodeConfig config;
    private final Discovery discovery;
    private final ExistingCluster existing;
    private final Optional<TlsFiles> tls;
    private Optional<Origin> known = Optional.empty();

    /**
     * Creates an instance.
     *
     * @param tls the TLS files of the client port
     * @param peerTls connects to peer ports; {@code null} for plaintext
     */
    public ConfiguredColdStart(
            NodeConfig config, Optional<TlsFiles> tls, SSLSocketFactory peerTls) {
        this.config = config;
        this.discovery = new Discovery(config);
        this.existing = new ExistingCluster(config, peerTls);
        this.tls = tls;
    }

    /**
     * Resolves the cluster before the data directory is created. A rejected node thus leaves no
     * data behind and can still become a proxy.
     *
     * @throws org.pdtoolkit.server.start.discovery.ClusterFullException if discovery already has
     *     all initial members
     * @throws NodeStartException as {@link #origin} does
     */
    public void resolveEarly() {
        known = Optional.of(origin());
    }

    @Override
    public Origin origin() {
        return known.orElseGet(this::find);
    }

    private Origin find() {
        if (config.join().isPresent()) {
            return new JoinByClientUrl(config, tls, existing).origin();
        }
        if (!config.initialClusterState().equals(EXISTING)) {
            return discovery.initialCluster();
        }
        boolean usesRegistry =
                config.discovery()
                        .filter(settings -> !(settings instanceof DiscoverySettings.Srv))
                        .isPresent();
        if (usesRegistry) {
            throw new NodeStartException(
                    "discovery URL should not be set when joining existing initial cluster");
        }
        InitialCluster cluster = discovery.initialCluster();
        return existing.join(cluster.members());
    }

    @Override
    public void notNeeded() {
        discovery.notNeeded();
    }
}
