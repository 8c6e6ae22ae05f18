package org.pdtoolkit.server;

import java.util.Optional;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * The resources of the node that each {@link Wiring} may use.
 *
 * @param runtime the Raft member and its store; open, but started only after the wiring is built
 * @param tls the TLS files for connections to other members
 */
record NodeContext(
        NodeConfig config,
        NodeRuntime runtime,
        NodeThreads threads,
        Optional<TlsFiles> tls,
        MetricRegistry metrics) {}
