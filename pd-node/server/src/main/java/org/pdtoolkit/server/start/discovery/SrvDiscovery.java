package org.pdtoolkit.server.start.discovery;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.naming.NamingException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.start.NodeStartException;

/**
 * Discovers the initial members from DNS SRV records, whose targets are peer ports. This node
 * recognizes its own record by comparing the resolved targets with its advertised peer URLs. The
 * other members are named by number until they publish their real names. Error messages begin with
 * etcd's wording.
 */
final class SrvDiscovery {
    private static final Logger LOG = LogManager.getLogger(SrvDiscovery.class);

    private final DiscoverySettings.Srv settings;
    private final Map<String, List<String>> members = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private int nameless;

    SrvDiscovery(DiscoverySettings.Srv settings) {
        this.settings = settings;
    }

    /**
     * Returns the peer URLs by member name. Blocks on DNS lookups.
     *
     * @param ownUrls the peer URLs that this node advertises
     * @throws NodeStartException if there are no records, or none matches this node
     */
    Map<String, List<String>> members(String ownName, List<URI> ownUrls) {
        lookUpMembers(ownName, ownUrls);
        if (!members.containsKey(ownName)) {
            throw new NodeStartException(
                    "cannot find local etcd member \""
                            + ownName
                            + "\" in SRV records: no record resolves to "
                            + ownUrls
                            + "; the records list "
                            + members.values()
                            + (problems.isEmpty() ? "" : "; " + String.join("; ", problems)));
        }
        return members;
    }

    /**
     * Like {@link #members}, but this node need not be among the records.
     *
     * @throws NodeStartException if there are no records
     */
    Map<String, List<String>> lookUpMembers(String ownName, List<URI> ownUrls) {
        String suffix = settings.service().map(name -> "-" + name).orElse("");
        for (String scheme : List.of("https", "http")) {
            String service = (scheme.equals("https") ? "etcd-server-ssl" : "etcd-server") + suffix;
            try {
                List<SrvRecord> records = SrvRecord.lookUp(settings.domain(), service);
                records.forEach(record -> add(record, service, scheme, ownName, ownUrls));
            } catch (NamingException e) {
                problems.add(
                        "error querying DNS SRV records for _" + service + " " + e.getMessage());
            }
        }
        LOG.info("initial members found in DNS: domain={} members={}", settings.domain(), members);
        if (members.isEmpty()) {
            throw new NodeStartException(
                    "error setting up initial cluster: " + String.join("; ", problems));
        }
        return members;
    }

    private void add(
            SrvRecord record, String service, String scheme, String ownName, List<URI> ownUrls) {
        String url = scheme + "://" + record.target() + ":" + record.port();
        Optional<URI> own =
                ownUrls.stream()
                        .filter(peer -> MemberUrl.of(peer.toString()).port() == record.port())
                        .filter(candidate ->
                                sameHost(
                                        MemberUrl.of(candidate.toString()).host(), record.target()))
                        .findFirst();
        if (own.isPresent() && !own.get().getScheme().equals(scheme)) {
            problems.add(
                    String.format(
                            "bootstrap at %s from DNS for %s has scheme mismatch with expected"
                                    + " peer %s",
                            url, service, own.get()));
            return;
        }
        String name = own.isPresent() ? ownName : Integer.toString(nameless++);
        members.computeIfAbsent(name, ignored -> new ArrayList<>()).add(url);
    }

    private static boolean sameHost(String one, String other) {
        Set<InetAddress> addresses = addresses(one);
        addresses.retainAll(addresses(other));
        return !addresses.isEmpty();
    }

    private static Set<InetAddress> addresses(String host) {
        try {
            return new HashSet<>(Arrays.asList(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            LOG.warn(
                    "cannot resolve a host from the SRV records or the advertised peer"
                            + " URLs: host={}",
                    host);
            return new HashSet<>();
        }
    }
}
