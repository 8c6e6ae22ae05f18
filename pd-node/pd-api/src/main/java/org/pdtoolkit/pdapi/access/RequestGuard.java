package org.pdtoolkit.pdapi.access;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.pdapi.access.GuardSettings.Section;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.JsonTree;

/**
 * Lets requests in, as far as operators have not limited them. The settings are replicated: every
 * member follows them.
 *
 * <p>Thread: any; never blocks.
 */
public final class RequestGuard {
    private static final Logger LOG = LogManager.getLogger(RequestGuard.class);
    private static final String PATH = "service_middleware";
    private static final int TRIES = 5;
    private static final Runnable NOTHING = () -> {};

    private final PdKv kv;
    private final LongSupplier nanos;
    private final Map<Section, Map<String, Limiter>> limiters = new EnumMap<>(Section.class);

    /** Single writer: {@link #follow}. */
    private volatile GuardSettings settings = GuardSettings.STANDARD;

    /** Revision of the settings followed last. */
    private long revision;

    /**
     * @param nanos a clock that only moves forward
     */
    public RequestGuard(PdKv kv, LongSupplier nanos) {
        this.kv = kv;
        this.nanos = nanos;
        for (Section section : Section.values()) {
            limiters.put(section, new ConcurrentHashMap<>());
        }
    }

    public GuardSettings settings() {
        return settings;
    }

    /**
     * Lets a request in.
     *
     * @return to be run when it is answered; null when there are too many
     */
    public Runnable enter(Section section, String name) {
        Limiter limiter = settings.limits(section).on() ? limiters.get(section).get(name) : null;
        if (limiter == null) {
            return NOTHING;
        }
        return limiter.enter(nanos.getAsLong()) ? limiter::leave : null;
    }

    /** Changes the settings; the future fails with what {@code edit} throws or with placement's. */
    public CompletableFuture<GuardSettings> change(UnaryOperator<GuardSettings> edit) {
        return change(edit, TRIES);
    }

    private CompletableFuture<GuardSettings> change(UnaryOperator<GuardSettings> edit, int tries) {
        Bytes key = kv.key(PATH);
        return kv.read(Op.Range.of(key))
                .thenCompose(
                        found -> {
                            KeyValue stored = found.first();
                            GuardSettings next = edit.apply(decoded(stored));
                            long seen = stored == null ? 0 : stored.modRevision();
                            return kv.write(
                                            Op.Txn.when(
                                                    List.of(Compare.modRevision(key, seen)),
                                                    List.of(
                                                            Op.Put.of(
                                                                    key,
                                                                    JsonTree.encode(next.json())))))
                                    .thenCompose(
                                            result -> {
                                                if (result.succeeded()) {
                                                    follow(next, result.revision());
                                                    return CompletableFuture.completedFuture(next);
                                                }
                                                return tries > 1
                                                        ? change(edit, tries - 1)
                                                        : CompletableFuture.failedFuture(
                                                                conflict());
                                            });
                        });
    }

    private static PlacementException conflict() {
        return new PlacementException(PlacementError.TXN_CONFLICT, "others change it too");
    }

    private static GuardSettings decoded(KeyValue stored) {
        return stored == null ? GuardSettings.STANDARD : GuardSettings.decoded(stored.value());
    }

    /** Looks whether another member has changed the settings; to be called every few seconds. */
    public void tick() {
        var unused =
                kv.read(Op.Range.of(kv.key(PATH)).asSerializable())
                        .thenAccept(
                                found -> {
                                    KeyValue stored = found.first();
                                    follow(
                                            decoded(stored),
                                            stored == null ? 0 : stored.modRevision());
                                })
                        .exceptionally(
                                failure -> {
                                    LOG.debug("limits are not followed: {}", failure.toString());
                                    return null;
                                });
    }

    private synchronized void follow(GuardSettings next, long at) {
        if (at < revision) {
            return;
        }
        revision = at;
        for (Section section : Section.values()) {
            Map<String, Limiter> mine = limiters.get(section);
            Map<String, Limit> wanted = next.limits(section).byName();
            mine.keySet().retainAll(wanted.keySet());
            wanted.forEach(
                    (name, limit) -> {
                        Limiter known = mine.get(name);
                        if (known == null || !known.limit().equals(limit)) {
                            mine.put(name, new Limiter(limit, nanos.getAsLong()));
                        }
                    });
        }
        settings = next;
    }
}
