package org.pdtoolkit.server.start;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.RetriableStartException;

/**
 * Joins a cluster to which this member has already been added. Fetches the member list from the
 * other members' peer ports and finds this member in it. Source: etcd's {@code
 * server/etcdserver/bootstrap.go}.
 */
final class ExistingCluster {
    private static final int TIMEOUT_MILLIS = 3_000;

    private final NodeConfig config;
    private final SSLSocketFactory tls;

    ExistingCluster(NodeConfig config, SSLSocketFactory tls) {
        this.config = config;
        this.tls = tls;
    }

    /**
     * Fetches the member list and validates it against {@code cluster}.
     *
     * @param cluster peer URLs by member name, including this member
     * @throws NodeStartException if the lists do not match or no member responds; in the latter
     *     case the cause is an IOException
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
                    // Try the next peer: this one may be lagging, and another may already know
                    // about the new member.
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
                        + "). They must be peer URLs (port 2380 by default) of running members;"
                        + " to join through client URLs (port 2379), use --join",
                failure);
    }

    private ColdStart.Joining joining(
            Map<String, List<String>> cluster, PeerHttpClient.Listing listing) {
        requirePdNode(listing);
        List<Member> members = listing.members();
        String urls =
                String.join(",", config.initialCluster().getOrDefault(config.name(), List.of()));
        if (members.size() != cluster.size()) {
            throw new RetriableStartException(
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
                    "cannot join: no member of the cluster has the peer URLs that are"
                            + " configured for this node, named "
                            + config.name());
        }
        if (!self.name().isEmpty()) {
            throw new NodeStartException(
                    "member "
                            + Long.toHexString(self.id())
                            + " ("
                            + config.name()
                            + ") has already been bootstrapped: it is in the cluster's member"
                            + " list, but its data dir "
                            + config.dataDir()
                            + " is empty. A member that lost its data cannot vote safely. "
                            + RepairState.ADVICE);
        }
        members.forEach(
                member -> requireUniqueClientUrls(config, member.name(), member.clientUrls()));
        return new ColdStart.Joining(listing.clusterId(), self, members);
    }

    /**
     * @throws NodeStartException if the cluster runs pd-server or etcd
     */
    void requirePdNode(PeerHttpClient.Listing cluster) {
        if (PeerHttpClient.runsEtcd(cluster, tls, TIMEOUT_MILLIS)) {
            throw new NodeStartException("cannot join: " + PeerHttpClient.ETCD_REFUSAL);
        }
    }

    /**
     * Checks that this node's client URLs are unique, because PD's clients and its health endpoint
     * identify members by them. In etcd-only mode, members may share the URL of a load balancer.
     *
     * @throws NodeStartException if this node advertises one of the other member's client URLs
     */
    static void requireUniqueClientUrls(NodeConfig config, String member, List<String> clientUrls) {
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
                            + "): each member needs its own client URLs");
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
        throw new RetriableStartException(
                "error validating peerURLs: PeerURLs: no match found for existing member ("
                        + Long.toHexString(member.id())
                        + ", "
                        + member.peerUrls()
                        + ") in --initial-cluster");
    }

    /**
     * Returns the member list if {@code url} points to a member's peer port, or empty otherwise.
     */
    Optional<PeerHttpClient.Listing> membersViaPeer(URI url) {
        try {
            return Optional.of(PeerHttpClient.members(url, tls, TIMEOUT_MILLIS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
