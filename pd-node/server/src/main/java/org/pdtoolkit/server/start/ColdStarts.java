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

/** Chooses the source of the cluster that the configuration names; at most one is set. */
public final class ColdStarts implements ColdStart {
    private static final String EXISTING = "existing";

    private final NodeConfig config;
    private final Discovery discovery;
    private final ExistingCluster existing;
    private final Optional<TlsFiles> tls;
    private Optional<Origin> known = Optional.empty();

    /**
     * @param tls of the client port
     * @param peerTls dials peer ports; {@code null} for plain text
     */
    public ColdStarts(NodeConfig config, Optional<TlsFiles> tls, SSLSocketFactory peerTls) {
        this.config = config;
        this.discovery = new Discovery(config);
        this.existing = new ExistingCluster(config, peerTls);
        this.tls = tls;
    }

    /**
     * Finds the origin while the data dir has not been touched yet: a member that is refused leaves
     * none behind, and may become a proxy.
     *
     * @throws org.pdtoolkit.server.start.discovery.ClusterFullException when this node comes too
     *     late
     * @throws NodeStartException as {@link #origin} does
     */
    public void lookAhead() {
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
        boolean founding =
                config.discovery()
                        .filter(settings -> !(settings instanceof DiscoverySettings.Srv))
                        .isPresent();
        if (founding) {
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
