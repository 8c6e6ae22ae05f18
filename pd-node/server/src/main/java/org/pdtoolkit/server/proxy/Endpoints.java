package org.pdtoolkit.server.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;

/**
 * The client URLs of the members, in the order in which the proxy tries them.
 *
 * <p>Each refresh shuffles the order, so that several proxies spread their load over the members.
 * An unreachable endpoint is skipped for a while.
 *
 * <p>Thread-safe. Only {@link #update} blocks.
 */
final class Endpoints {
    private final long failureWaitNanos;
    private final LongSupplier nanos;
    private final Random order;
    private final Predicate<String> preferred;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<Endpoint> all = List.of();

    /** One client URL of a member. */
    static final class Endpoint {
        private final URI url;
        private volatile List<InetSocketAddress> addresses;
        private volatile boolean failed;
        private volatile long failedAtNanos;

        Endpoint(URI url) {
            this.url = url;
        }

        /** Resolves the host name; may block. */
        private Endpoint resolved() {
            MemberUrl place = MemberUrl.of(url.toString());
            try {
                addresses =
                        Stream.of(InetAddress.getAllByName(place.host()))
                                .map(address -> new InetSocketAddress(address, place.port()))
                                .toList();
            } catch (UnknownHostException e) {
                addresses = List.of(InetSocketAddress.createUnresolved(place.host(), place.port()));
            }
            return this;
        }

        List<InetSocketAddress> addresses() {
            return addresses;
        }

        /** Returns the URL: scheme, host and port. */
        URI url() {
            return url;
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

    /** Returns whether any endpoint uses TLS. */
    boolean secure() {
        return all.stream().anyMatch(endpoint -> "https".equals(endpoint.url().getScheme()));
    }

    /** Marks an endpoint as failed, so that it is skipped until {@code failureWait} has passed. */
    void markFailed(Endpoint endpoint) {
        endpoint.failedAtNanos = nanos.getAsLong();
        endpoint.failed = true;
    }

    /**
     * Replaces the endpoints. An endpoint that remains keeps its failure state. Resolves host
     * names, so it may block.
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
                            .orElseGet(() -> new Endpoint(url))
                            .resolved());
        }
        Collections.shuffle(next, order);
        next.sort(Comparator.comparing(endpoint -> !preferred.test(endpoint.toString())));
        all = List.copyOf(next);
        boolean changed =
                !next.stream()
                        .collect(Collectors.toSet())
                        .equals(before.stream().collect(Collectors.toSet()));
        if (changed) {
            listeners.forEach(Runnable::run);
        }
        return changed;
    }

    /**
     * Registers a task to run whenever the set of endpoints changes, until {@link #removeListener}
     * is called.
     */
    void onChange(Runnable task) {
        listeners.add(task);
    }

    void removeListener(Runnable task) {
        listeners.remove(task);
    }
}
