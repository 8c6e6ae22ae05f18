package org.pdtoolkit.server.start.discovery;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.ConfigValueException;
import org.pdtoolkit.config.InitialClusterParser;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.server.start.discovery.Registry.Entry;
import org.pdtoolkit.server.start.discovery.Registry.Listing;

/**
 * Implements etcd's discovery protocol. Each node registers unless the cluster is full, then waits
 * until the expected number of members have registered. The first to register become the initial
 * members. Registry failures are retried indefinitely. Error messages begin with etcd's wording.
 */
final class DiscoveryProtocol {
    private static final Logger LOG = LogManager.getLogger(DiscoveryProtocol.class);

    /**
     * The identity that this node registers with the discovery service.
     *
     * @param id the member ID in lower-case hexadecimal
     */
    record Self(String id, String name, List<String> peerUrls) {
        Entry entry() {
            return new Entry(
                    id,
                    peerUrls.stream()
                            .map(url -> name + "=" + url)
                            .collect(Collectors.joining(",")));
        }
    }

    @FunctionalInterface
    private interface RegistryCall<T> {
        T call() throws RegistryUnavailableException;
    }

    private final Registry registry;
    private final Self self;
    private final RetryPause backoff;

    DiscoveryProtocol(Registry registry, Self self, RetryPause backoff) {
        this.registry = registry;
        this.self = self;
        this.backoff = backoff;
    }

    /**
     * Registers this node and returns the peer URLs of the initial members by name, including this
     * node.
     *
     * @throws ClusterFullException if the cluster is complete without this node
     * @throws NodeStartException if the registry's contents do not describe a valid cluster
     */
    Map<String, List<String>> registerAndWait() {
        int size = parseSize(withRetry(registry::size));
        Listing listing = withRetry(registry::list);
        checkCanRegister(listing.entries(), size);
        withRetry(() -> {
            registry.register(self.entry());
            return true;
        });
        LOG.info("registered with the discovery service: member={}", self.entry());
        listing = withRetry(registry::list);
        checkCanRegister(listing.entries(), size);
        return await(listing, size);
    }

    /**
     * Returns the peer URLs of the initial members by name, without registering this node.
     *
     * @throws NodeStartException if the registry's contents do not describe a valid cluster
     */
    Map<String, List<String>> waitForMembers() {
        int size = parseSize(withRetry(registry::size));
        return await(withRetry(registry::list), size);
    }

    private Map<String, List<String>> await(Listing first, int size) {
        Listing listing = first;
        while (listing.entries().size() < size) {
            LOG.info(
                    "waiting for the other initial members to register: missing={} of={} here={}",
                    size - listing.entries().size(),
                    size,
                    texts(listing.entries()));
            listing = afterChange(listing);
        }
        List<Entry> initialMembers = listing.entries().subList(0, size);
        LOG.info("all initial members have registered: {}", texts(initialMembers));
        return members(initialMembers);
    }

    private Listing afterChange(Listing known) {
        return withRetry(() -> {
            registry.awaitChange(known.index());
            return registry.list();
        });
    }

    private <T> T withRetry(RegistryCall<T> question) {
        while (true) {
            try {
                T response = question.call();
                backoff.success();
                return response;
            } catch (RegistryUnavailableException e) {
                backoff.failure(e);
            }
        }
    }

    private static int parseSize(Optional<String> text) {
        if (text.isEmpty()) {
            throw failure(
                    "discovery: size key not found",
                    "set it to the number of initial members before starting the first one");
        }
        try {
            int size = Integer.parseInt(text.get().strip());
            if (size > 0) {
                return size;
            }
        } catch (NumberFormatException e) {
            LOG.debug("the discovery size key is not a number", e);
        }
        throw failure(
                "discovery: size key is bad",
                "expected the number of initial members, found \"" + text.get() + "\"");
    }

    private void checkCanRegister(List<Entry> entries, int size) {
        Entry own = self.entry();
        List<Entry> initialMembers = entries.subList(0, Math.min(size, entries.size()));
        for (Entry entry : initialMembers) {
            if (entry.id().equals(own.id())) {
                if (!entry.text().equals(own.text())) {
                    throw failure(
                            "discovery: found duplicate id",
                            own.id() + " is already registered as " + entry.text());
                }
                return;
            }
        }
        if (initialMembers.size() == size) {
            throw new ClusterFullException(
                    "failed to join discovery cluster (discovery: cluster is full): all "
                            + size
                            + " initial members have registered: "
                            + texts(initialMembers)
                            + ". Add this node to the running cluster as a new member instead, or"
                            + " use another token",
                    members(initialMembers));
        }
        for (Entry entry : initialMembers) {
            if (members(List.of(entry)).containsKey(self.name())) {
                throw failure(
                        "discovery: found duplicate name",
                        self.name() + " is already registered as " + entry.text());
            }
        }
    }

    private static List<String> texts(List<Entry> entries) {
        return entries.stream().map(Entry::text).toList();
    }

    private static Map<String, List<String>> members(List<Entry> entries) {
        Map<String, List<String>> members = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        for (Entry entry : entries) {
            Map<String, List<String>> one = parse(entry);
            for (Map.Entry<String, List<String>> member : one.entrySet()) {
                if (members.putIfAbsent(member.getKey(), member.getValue()) != null) {
                    throw failure(
                            "discovery: found duplicate name",
                            member.getKey() + " is registered twice: " + texts(entries));
                }
            }
            List<String> urls = new ArrayList<>();
            one.values().forEach(urls::addAll);
            if (!urls.stream().allMatch(seen::add)) {
                throw failure(
                        "discovery cluster "
                                + String.join(",", texts(entries))
                                + " has duplicate url",
                        "each initial member needs its own peer URLs");
            }
        }
        return members;
    }

    private static Map<String, List<String>> parse(Entry entry) {
        try {
            return InitialClusterParser.parse(entry.text());
        } catch (ConfigValueException e) {
            throw failure("discovery: invalid peer URL", e.getMessage());
        }
    }

    static NodeStartException failure(String text, String detail) {
        return new NodeStartException("failed to join discovery cluster (" + text + "): " + detail);
    }
}
