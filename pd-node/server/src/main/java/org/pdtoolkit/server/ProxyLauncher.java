package org.pdtoolkit.server;

import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.proxy.ProxySettings;
import org.pdtoolkit.server.start.discovery.Discovery;

/** Starts a node in proxy mode. */
final class ProxyLauncher {
    private ProxyLauncher() {}

    /**
     * @throws org.pdtoolkit.member.start.NodeStartException if the members cannot be found
     * @throws org.pdtoolkit.net.port.PortException if the port cannot be opened or the data
     *     directory is unusable
     */
    static ProxyNode start(NodeConfig config) {
        return startWaiting(config, () -> {});
    }

    /**
     * Like {@link #start(NodeConfig)}, but runs {@code beforeWaiting} before a first start waits
     * for the members, and only if the port and the data directory are usable.
     */
    static ProxyNode startWaiting(NodeConfig config, Runnable beforeWaiting) {
        return start(
                config,
                () -> {
                    StartChecks.ports(config.clientUrls());
                    StartChecks.dataDirectory(config);
                    beforeWaiting.run();
                    return new Discovery(config).peerUrls();
                });
    }

    /** Starts a proxy that, on its first start, finds the members at {@code initialPeerUrls}. */
    static ProxyNode start(NodeConfig config, Supplier<List<String>> initialPeerUrls) {
        NodeConfig.Proxy proxy = config.proxy();
        ProxySettings settings =
                new ProxySettings(
                        NodeAddresses.addresses(config.clientUrls()),
                        NodeAddresses.portTls(config),
                        NodeAddresses.tls(config),
                        config.dataDir(),
                        NodeAddresses.strings(proxy.endpoints()),
                        proxy.mode() == NodeConfig.ProxyMode.READONLY,
                        NodeAddresses.accessRules(config),
                        new ProxySettings.Times(
                                proxy.failureWait(),
                                proxy.refresh(),
                                proxy.dial(),
                                proxy.write(),
                                proxy.read()));
        return ProxyNode.start(settings, initialPeerUrls, () -> new Discovery(config).peerUrls());
    }
}
