package org.pdtoolkit.server;

import java.util.Optional;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * What a part may take of its node.
 *
 * @param runtime the Raft member with its store: opened, started after the parts are built
 * @param tls files of this node, with which it asks other members
 * @param metrics takes the figures of the part
 */
record NodeSetup(
        NodeConfig config,
        NodeRuntime runtime,
        NodeThreads threads,
        Optional<TlsFiles> tls,
        MetricRegistry metrics) {}
