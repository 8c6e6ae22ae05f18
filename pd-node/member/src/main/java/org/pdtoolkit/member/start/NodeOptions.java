package org.pdtoolkit.member.start;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.peer.PeerTransport;

/**
 * The options that every start of a node needs. {@link ColdStart} adds the options that are needed
 * only with an empty data dir.
 *
 * @param versionJson the response body for {@code /version} on the peer port
 * @param forceNewCluster whether to remove all other members and keep the data
 * @param peerTls the TLS settings of the peer port, or {@code null} for plaintext
 */
public record NodeOptions(
        String name,
        String versionJson,
        Path dataDir,
        StorageChoice storage,
        List<InetSocketAddress> peerListen,
        List<String> advertisePeerUrls,
        List<String> advertiseClientUrls,
        ReconfigurationRules reconfiguration,
        boolean forceNewCluster,
        RuntimeOptions runtime,
        PeerTransport.PeerTls peerTls) {}
