package org.pdtoolkit.server.start;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.NodeStartException;

/**
 * Joins a cluster that has been told of this member: asks the peer ports of the others for the list
 * of members and finds itself there. Source: etcd's {@code server/etcdserver/bootstrap.go}.
 */
final class ExistingCluster {
    private static final Logger LOG = LogManager.getLogger(ExistingCluster.class);
    private static final int TIMEOUT_MILLIS = 3_000;

    /** For members that do not answer, as on a machine that is very busy. */
    private static final int UNREACHED_SECONDS = 30;

    /** For members that have not heard yet who was added. */
    private static final int BEHIND_SECONDS = 5;

    private static final int PAUSE_MILLIS = 200;

    private final NodeConfig config;
    private final SSLSocketFactory tls;

    ExistingCluster(NodeConfig config, SSLSocketFactory tls) {
        this.config = config;
        this.tls = tls;
    }

    /**
     * Joins a cluster that has just added this member and may need it for its quorum: giving up at
     * the first silence would leave it without one.
     *
     * @param cluster as at {@link #join}
     * @throws NodeStartException as {@link #join}, after a while
     */
    ColdStart.Joining joinPatiently(Map<String, List<String>> cluster) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return join(cluster);
            } catch (NodeStartException e) {
                boolean unreached = e.getCause() instanceof IOException;
                long patience = unreached ? UNREACHED_SECONDS : BEHIND_SECONDS;
                if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(patience)) {
                    throw e;
                }
                LOG.debug("cannot join yet: {}", e.getMessage());
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /**
     * @param cluster name to peer URLs, with this member
     * @throws NodeStartException when the list and the cluster do not fit; with an IOException as
     *     its cause when no member answers
     */
    ColdStart.Joining join(Map<String, List<String>> cluster) {
        List<String> failures = new ArrayList<>();
        IOException failure = null;
        NodeStartException mismatch = null;
        for (Map.Entry<String, List<String>> entry : cluster.entrySet()) {
            if (entry.getKey().equals(config.name())) {
                continue;
            }
            for (String url : entry.getValue()) {
                try {
                    return joining(
                            cluster, PeerHttpClient.members(URI.create(url), tls, TIMEOUT_MILLIS));
                } catch (IOException e) {
                    failures.add(url + ": " + e.getMessage());
                    failure = e;
                } catch (NodeStartException e) {
                    // A member may lag behind; another one may know of this one already.
                    mismatch = e;
                }
            }
        }
        if (mismatch != null) {
            throw mismatch;
        }
        throw new NodeStartException(
                "cannot fetch cluster info from peer urls: could not retrieve cluster information"
                        + " from the given URLs ("
                        + String.join("; ", failures)
                        + "). They must be peer URLs (port 2380 by default) of members that run; to"
                        + " join by client URLs (port 2379) there is --join",
                failure);
    }

    private ColdStart.Joining joining(
            Map<String, List<String>> cluster, PeerHttpClient.Listing listing) {
        List<Member> members = listing.members();
        String urls =
                String.join(",", config.initialCluster().getOrDefault(config.name(), List.of()));
        if (members.size() != cluster.size()) {
            throw new NodeStartException(
                    "error validating peerURLs: member count is unequal: the cluster has "
                            + members.size()
                            + " members, --initial-cluster names "
                            + cluster.size()
                            + ". Add this member first ('etcdctl member add "
                            + config.name()
                            + " --peer-urls="
                            + urls
                            + "') and use the list that it prints");
        }
        Member self = null;
        for (Member member : members) {
            String name = nameOf(cluster, member);
            if (name.equals(config.name())) {
                self = member;
            }
        }
        if (self == null) {
            throw new NodeStartException(
                    "the cluster has no member with the peer URLs of " + config.name());
        }
        if (!self.name().isEmpty()) {
            throw new NodeStartException(
                    "member "
                            + Long.toHexString(self.id())
                            + " ("
                            + config.name()
                            + ") has already been bootstrapped: the cluster knows it, but the data"
                            + " dir "
                            + config.dataDir()
                            + " is empty. A member that lost its data must be removed and added"
                            + " again; it may not vote with an empty memory");
        }
        members.forEach(member -> requireOwnUrls(config, member.name(), member.clientUrls()));
        return new ColdStart.Joining(listing.clusterId(), self, members);
    }

    /**
     * PD's clients and its health page tell members apart by their client URLs. Those of an etcd
     * may share one in front of a balancer.
     *
     * @throws NodeStartException this node advertises a client URL that a member has
     */
    static void requireOwnUrls(NodeConfig config, String member, List<String> clientUrls) {
        if (config.etcdOnly()) {
            return;
        }
        List<String> own = config.advertiseClientUrls().stream().map(URI::toString).toList();
        Set<String> taken = NodeConfig.resolved(new TreeSet<>(clientUrls));
        taken.retainAll(NodeConfig.resolved(new TreeSet<>(own)));
        if (!taken.isEmpty()) {
            throw new NodeStartException(
                    "--advertise-client-urls "
                            + String.join(",", own)
                            + " names a client URL of member "
                            + member
                            + " ("
                            + String.join(",", clientUrls)
                            + "): give this member one of its own");
        }
    }

    private static String nameOf(Map<String, List<String>> cluster, Member member) {
        Set<String> urls = new TreeSet<>(member.peerUrls());
        for (Map.Entry<String, List<String>> entry : cluster.entrySet()) {
            if (urls.equals(new TreeSet<>(entry.getValue()))
                    || NodeConfig.resolved(urls)
                            .equals(NodeConfig.resolved(new TreeSet<>(entry.getValue())))) {
                return entry.getKey();
            }
        }
        throw new NodeStartException(
                "error validating peerURLs: PeerURLs: no match found for existing member ("
                        + Long.toHexString(member.id())
                        + ", "
                        + member.peerUrls()
                        + ") in --initial-cluster");
    }

    /** The client URLs of the cluster, if that is a peer port. */
    Optional<List<String>> clientUrlsBehind(URI url) {
        try {
            return Optional.of(
                    PeerHttpClient.members(url, tls, TIMEOUT_MILLIS).members().stream()
                            .flatMap(m -> m.clientUrls().stream())
                            .toList());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
