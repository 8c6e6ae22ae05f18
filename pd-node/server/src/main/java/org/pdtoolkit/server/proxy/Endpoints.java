package org.pdtoolkit.server.proxy;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.net.member.Destination;

/**
 * The client URLs of the members, in the order in which the proxy tries them.
 *
 * <p>Each refresh shuffles the order, so that several proxies spread their load over the members.
 * An unreachable endpoint is skipped for a while.
 *
 * <p>Thread-safe and non-blocking.
 */
final class Endpoints {
    private final long failureWaitNanos;
    private final LongSupplier nanos;
    private final Random order;
    private final Predicate<String> preferred;

    private volatile List<Endpoint> all = List.of();

    /** The id of the Raft cluster to which the endpoints must lead, or 0 if it is unknown. */
    private volatile long clusterId;

    /** One client URL of a member. */
    static final class Endpoint {
        private final URI url;

        private volatile boolean failed;
        private volatile long failedAtNanos;

        Endpoint(URI url) {
            this.url = url;
        }

        @Override
        public String toString() {
            return url.toString();
        }
    }

    /**
     * Creates an empty list.
     *
     * @param nanos a monotonic clock
     * @param preferred selects the URLs to try before all others
     */
    Endpoints(Duration failureWait, LongSupplier nanos, Random order, Predicate<String> preferred) {
        this.preferred = preferred;
        this.failureWaitNanos = failureWait.toNanos();
        this.nanos = nanos;
        this.order = order;
    }

    /** Returns the endpoints that have not failed recently, in the order to try them. */
    List<Endpoint> available() {
        return all.stream().filter(this::usable).toList();
    }

    /** Returns all endpoints, with those that failed recently last. */
    List<Endpoint> usableFirst() {
        List<Endpoint> sorted = new ArrayList<>(all);
        sorted.sort((a, b) -> Boolean.compare(usable(b), usable(a)));
        return sorted;
    }

    private boolean usable(Endpoint endpoint) {
        return !endpoint.failed || nanos.getAsLong() - endpoint.failedAtNanos >= failureWaitNanos;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    long clusterId() {
        return clusterId;
    }

    void setClusterId(long id) {
        clusterId = id;
    }

    /** Returns any member of the cluster that responds at one of these endpoints. */
    Destination destination(List<Endpoint> chosen) {
        return Destination.anyMember(clusterId, chosen.stream().map(Endpoint::toString).toList());
    }

    /** Marks an endpoint as failed, so that it is skipped until {@code failureWait} has passed. */
    void markFailed(Endpoint endpoint) {
        endpoint.failedAtNanos = nanos.getAsLong();
        endpoint.failed = true;
    }

    /**
     * Replaces the endpoints. An endpoint that remains keeps its failure state.
     *
     * @param urls URLs with a host and a port
     * @return whether the set of endpoints changed
     */
    boolean update(List<URI> urls) {
        List<Endpoint> before = all;
        List<Endpoint> next = new ArrayList<>();
        for (URI url : urls.stream().distinct().toList()) {
            next.add(
                    before.stream()
                            .filter(known -> known.url.equals(url))
                            .findFirst()
                            .orElseGet(() -> new Endpoint(url)));
        }
        Collections.shuffle(next, order);
        next.sort(Comparator.comparing(endpoint -> !preferred.test(endpoint.toString())));
        all = List.copyOf(next);
        return !Set.copyOf(next).equals(Set.copyOf(before));
    }
}
