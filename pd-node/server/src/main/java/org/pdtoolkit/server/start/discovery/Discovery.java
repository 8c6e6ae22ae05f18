package org.pdtoolkit.server.start.discovery;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RetriableStartException;

/** Determines the initial cluster, from the static list or with the configured discovery method. */
public final class Discovery {
    private static final Logger LOG = LogManager.getLogger(Discovery.class);

    private final NodeConfig config;

    public Discovery(NodeConfig config) {
        this.config = config;
    }

    /**
     * Returns the initial cluster. Blocks without a timeout until all initial members are known.
     *
     * @throws ClusterFullException if the cluster is complete without this node
     * @throws NodeStartException if this node cannot bootstrap a cluster for another reason
     */
    public InitialCluster initialCluster() {
        InitialCluster found =
                config.discovery()
                        .map(settings -> retriable(() -> discover(settings)))
                        .orElseGet(this::configured);
        List<String> problems = config.bootstrapProblems(found.members());
        if (!problems.isEmpty()) {
            throw new NodeStartException(String.join("; ", problems));
        }
        return found;
    }

    /**
     * Returns the peer URLs of the initial members without registering this node, for proxy mode.
     * Blocks until all are known.
     *
     * @throws NodeStartException if they cannot be determined
     */
    public List<String> peerUrls() {
        Map<String, List<String>> initialMembers =
                config.discovery()
                        .map(settings -> retriable(() -> discoverWithoutRegistering(settings)))
                        .orElseGet(config::initialCluster);
        return initialMembers.values().stream().flatMap(List::stream).toList();
    }

    /**
     * Logs that the discovery settings are ignored because the data directory is already
     * initialized.
     */
    public void notNeeded() {
        if (config.discovery().isPresent()) {
            LOG.warn(
                    "discovery is ignored: the data directory is already initialized: data-dir={}",
                    config.dataDir());
        }
    }

    /** Marks failures as retriable, because the registry or the DNS records may be set up later. */
    private static <T> T retriable(Supplier<T> lookup) {
        try {
            return lookup.get();
        } catch (ClusterFullException e) {
            throw e;
        } catch (NodeStartException e) {
            throw new RetriableStartException(e.getMessage(), e);
        }
    }

    private InitialCluster configured() {
        return new InitialCluster(config.initialCluster(), config.initialClusterToken());
    }

    private InitialCluster discover(DiscoverySettings settings) {
        if (settings instanceof DiscoverySettings.Srv srv) {
            Map<String, List<String>> members =
                    new SrvDiscovery(srv).members(config.name(), config.advertisePeerUrls());
            return new InitialCluster(members, config.initialClusterToken());
        }
        String token = token(settings);
        try (Registry registry = open(settings)) {
            return new InitialCluster(protocol(registry, token).registerAndWait(), token);
        }
    }

    private Map<String, List<String>> discoverWithoutRegistering(DiscoverySettings settings) {
        if (settings instanceof DiscoverySettings.Srv srv) {
            return new SrvDiscovery(srv).lookUpMembers(config.name(), List.of());
        }
        try (Registry registry = open(settings)) {
            return protocol(registry, token(settings)).waitForMembers();
        }
    }

    private static String token(DiscoverySettings settings) {
        return settings instanceof DiscoverySettings.Registry registry
                ? registry.token()
                : ((DiscoverySettings.TokenUrl) settings).url().toString();
    }

    private static Registry open(DiscoverySettings settings) {
        if (settings instanceof DiscoverySettings.Registry registry) {
            return new EtcdRegistry(registry);
        }
        DiscoverySettings.TokenUrl tokenUrl = (DiscoverySettings.TokenUrl) settings;
        return new TokenUrlRegistry(tokenUrl.url(), tokenUrl.proxy());
    }

    private DiscoveryProtocol protocol(Registry registry, String token) {
        List<String> urls = config.advertisePeerUrls().stream().map(URI::toString).toList();
        DiscoveryProtocol.Self self =
                new DiscoveryProtocol.Self(
                        Long.toHexString(ClusterIdentity.memberId(urls, token)),
                        config.name(),
                        urls);
        return new DiscoveryProtocol(registry, self, RetryPause.real());
    }
}
