package org.pdtoolkit.server;

import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.Version;

/**
 * The resources of the node that each {@link Wiring} may use.
 *
 * @param runtime the Raft member and its store; open, but started only after the wiring is built
 * @param tls the TLS files for outgoing connections
 * @param members opens the connections to other members' client ports
 */
record NodeContext(
        NodeConfig config,
        NodeRuntime runtime,
        NodeThreads threads,
        Optional<TlsFiles> tls,
        MemberDialer members,
        MetricRegistry metrics) {
    /**
     * Returns the PD version for clients. A cluster that has moved keeps pd-server's by default.
     */
    String announcedVersion() {
        String configured = config.announcedVersion();
        return configured.equals(Version.PD_DEFAULT)
                ? localRecord(KeyPath.MOVED_FROM)
                        .flatMap(stored -> PdRelease.parse(stored.toUtf8()))
                        .map(PdRelease::toString)
                        .orElse(configured)
                : configured;
    }

    /** Returns whether the cluster version, which follows the oldest store, has a trait. */
    boolean clusterHas(PdRelease.Trait trait) {
        return localRecord(KeyPath.CONFIG)
                .flatMap(stored ->
                        PdRelease.parse(ConfigDocument.of(stored).clusterVersion().toString()))
                .filter(release -> release.has(trait))
                .isPresent();
    }

    /** Reads one of PD's records from this member's store, which needs no leader. */
    private Optional<Bytes> localRecord(String path) {
        return local(KeyPath.CLUSTER_ID)
                .filter(id -> id.size() == Long.BYTES)
                .flatMap(id -> local(new KeyPath(id.toLong()).of(path)));
    }

    private Optional<Bytes> local(Bytes key) {
        return Optional.ofNullable(runtime.machine().range(Op.Range.of(key)).first())
                .map(KeyValue::value);
    }
}
