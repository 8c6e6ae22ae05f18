package org.pdtoolkit.member.start;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.peer.PeerTransport;

/**
 * What a node starts from, whether its data dir holds a member or not; see {@link ColdStart} for
 * the rest.
 *
 * @param versionJson what the peer port answers at {@code /version}
 * @param forceNewCluster whether to go on as the only member with the data of a lost cluster
 * @param peerTls {@code null} for plain text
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
