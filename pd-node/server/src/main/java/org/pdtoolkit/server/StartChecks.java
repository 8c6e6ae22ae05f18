package org.pdtoolkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RetriableStartException;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * Checks that a node could open its ports and storage, before it has any effect on other members or
 * sends READY. The checks leave nothing open and nothing behind.
 */
final class StartChecks {
    private StartChecks() {}

    /** Fails if one of a member's addresses cannot be bound. */
    static void memberPorts(NodeConfig config) {
        ports(config.clientUrls());
        ports(config.clientHttpUrls());
        ports(config.metricsUrls());
        ports(config.peerUrls());
    }

    /** Fails if an address cannot be bound. */
    static void ports(List<URI> urls) {
        for (InetSocketAddress address : NodeAddresses.addresses(urls)) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(address);
            } catch (IOException e) {
                throw cannotListen(address, e);
            }
        }
    }

    private static NodeStartException cannotListen(InetSocketAddress address, IOException e) {
        String problem =
                "cannot listen on "
                        + address.getHostString()
                        + ":"
                        + address.getPort()
                        + ": "
                        + e.getMessage();
        if (problem.contains("Permission denied")) {
            return new NodeStartException(
                    problem
                            + ". This user may not use the port; choose one above 1023 in"
                            + " --client-urls and --peer-urls");
        }
        return new RetriableStartException(
                problem
                        + ". The port is in use, or the address is not on this machine. Stop the"
                        + " other process or change --client-urls and --peer-urls",
                e);
    }

    /** Fails if the data directory can be neither written nor created. */
    static void dataDirectory(NodeConfig config) {
        try {
            FileAccess.requireWritableDirectory(config.dataDir());
        } catch (IOException e) {
            throw unusable(config, e);
        }
    }

    /**
     * Opens the configured storage in a temporary directory on the data directory's disk. The data
     * directory itself must stay unused, because discovery may still turn the node into a proxy.
     */
    static void storage(NodeConfig config) {
        dataDirectory(config);
        StorageChoice choice = config.storageChoice();
        try {
            choice.tryIn(FileAccess.nearestExisting(config.dataDir()));
        } catch (IOException e) {
            throw unusable(config, e);
        } catch (UncheckedIOException e) {
            throw unusable(config, e.getCause());
        }
    }

    private static NodeStartException unusable(NodeConfig config, IOException e) {
        return new NodeStartException(
                "cannot use the data directory " + config.dataDir() + ": " + e.getMessage(), e);
    }
}
