package org.pdtoolkit.pdapi.access;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.access.RateLimit;
import org.pdtoolkit.cluster.access.ServiceMiddlewareConfig;
import org.pdtoolkit.cluster.access.ServiceMiddlewareConfig.Section;
import org.pdtoolkit.cluster.access.ServiceMiddlewareStore;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;

/**
 * Enforces the configured rate limits on this member. Each member polls the replicated
 * configuration and counts its own requests.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RateLimiter {
    private static final Logger LOG = LogManager.getLogger(RateLimiter.class);

    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final String CONCURRENCY = "pd_server_api_concurrency";

    private final ServiceMiddlewareStore store;
    private final LongSupplier nanos;
    private final Map<Section, Map<String, Limiter>> limiters = new EnumMap<>(Section.class);
    private final Map<Section, Map<String, ConcurrencyGauge>> gauges = new EnumMap<>(Section.class);
    private volatile long windowNanos;

    /** The rate limit and audit configuration in effect. Written only by {@link #apply}. */
    private volatile ServiceMiddlewareConfig settings = ServiceMiddlewareConfig.DEFAULT;

    /** The key-value store revision of {@link #settings}. */
    private long revision;

    /**
     * Starts with the default configuration.
     *
     * @param nanos a monotonic clock
     */
    public RateLimiter(ServiceMiddlewareStore store, LongSupplier nanos) {
        this.store = store;
        this.nanos = nanos;
        windowNanos = nanos.getAsLong();
        for (Section section : Section.values()) {
            limiters.put(section, new ConcurrentHashMap<>());
            gauges.put(section, new ConcurrentHashMap<>());
        }
    }

    public ServiceMiddlewareConfig settings() {
        return settings;
    }

    /**
     * Admits a request unless it exceeds the limit configured for {@code name}, its service label.
     *
     * @return a callback to run when the request completes, or null if it is rejected
     */
    public Runnable tryAcquire(Section section, String name) {
        Limiter limiter = settings.limits(section).on() ? limiters.get(section).get(name) : null;
        if (limiter != null && !limiter.tryAcquire(nanos.getAsLong())) {
            return null;
        }
        ConcurrencyGauge gauge =
                gauges.get(section).computeIfAbsent(name, unseen -> new ConcurrencyGauge());
        gauge.enter();
        return () -> {
            gauge.leave();
            if (limiter != null) {
                limiter.release();
            }
        };
    }

    /** Exports the concurrency of each API, whether it has a limit or not. */
    public void register(MetricRegistry metrics) {
        metrics.gauges(
                CONCURRENCY,
                "Most concurrent requests of each API in the last 15 to 30 s.",
                this::concurrency);
    }

    private MetricSamples concurrency() {
        MetricSamples samples = new MetricSamples();
        for (Section section : Section.values()) {
            String kind = section.name().toLowerCase(Locale.ROOT);
            gauges.get(section)
                    .forEach((api, gauge) ->
                            samples.put(
                                    CONCURRENCY, Map.of("kind", kind, "api", api), gauge.peak()));
        }
        return samples;
    }

    /**
     * Updates the configuration and applies it at once; see {@link ServiceMiddlewareStore#update}.
     */
    public CompletableFuture<ServiceMiddlewareConfig> change(
            UnaryOperator<ServiceMiddlewareConfig> edit) {
        return store.update(edit)
                .thenApply(updated -> {
                    apply(updated);
                    return updated.config();
                });
    }

    /**
     * Reloads the configuration to pick up changes made through other members. Must be called every
     * few seconds.
     */
    public void tick() {
        long now = nanos.getAsLong();
        if (now - windowNanos >= WINDOW_NANOS) {
            windowNanos = now;
            gauges.values()
                    .forEach(byName -> byName.values().forEach(ConcurrencyGauge::startWindow));
        }
        CompletableFuture<Void> unused =
                store.readLocal()
                        .thenAccept(this::apply)
                        .exceptionally(failure -> {
                            LOG.debug("cannot refresh the rate limits: {}", failure.toString());
                            return null;
                        });
    }

    private synchronized void apply(ServiceMiddlewareStore.Versioned stored) {
        if (stored.revision() < revision) {
            return;
        }
        revision = stored.revision();
        ServiceMiddlewareConfig next = stored.config();
        for (Section section : Section.values()) {
            Map<String, Limiter> mine = limiters.get(section);
            Map<String, RateLimit> wanted = next.limits(section).byName();
            mine.keySet().retainAll(wanted.keySet());
            wanted.forEach((name, limit) -> {
                Limiter known = mine.get(name);
                if (known == null || !known.limit().equals(limit)) {
                    mine.put(name, new Limiter(limit, nanos.getAsLong()));
                }
            });
        }
        settings = next;
    }
}
