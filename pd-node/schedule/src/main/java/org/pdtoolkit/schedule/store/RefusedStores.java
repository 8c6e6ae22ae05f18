package org.pdtoolkit.schedule.store;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The stores that PD has refused recently. TiKV exits when its registration is refused, and its
 * service manager starts it again, so such a store looks dead although its data is intact.
 *
 * <p>Not thread-safe; use only on the "regions" thread. Each PD leader starts with no knowledge.
 */
public final class RefusedStores {
    /** The most stores that are tracked. The one that was refused longest ago makes room. */
    static final int STORES_MAX = 256;

    /** How long a refusal counts. Kubernetes waits up to five minutes between two starts. */
    static final long KEPT_MILLIS = 600_000;

    private static final int TEXT_MAX = 400;

    /** What PD objects to. The names are part of the HTTP API. */
    public enum Cause {
        ADDRESS,
        VERSION,
        LABELS,
        TOMBSTONE,
        /** The store belongs to another cluster, so its id says nothing about this one. */
        CLUSTER,
        INVALID;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Why a store was refused.
     *
     * @param address the address that the store advertises or calls from; may be empty
     */
    public record Refusal(
            long storeId, String address, Cause cause, String reason, String nextStep) {
        public Refusal {
            address = shortened(address);
            reason = shortened(reason);
        }

        private static String shortened(String text) {
            return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
        }

        /** Names the store, as in "store 4 at tikv-4:20160". */
        public String store() {
            return "store "
                    + Long.toUnsignedString(storeId)
                    + (cause == Cause.CLUSTER ? " of another cluster" : "")
                    + (address.isEmpty() ? "" : " at " + address);
        }
    }

    /** A refusal, and the time since the store last tried. */
    public record Entry(Refusal refusal, long ageMillis) {}

    private record Key(long storeId, boolean foreign) {}

    private record Attempt(Refusal refusal, long at) {}

    private final LongSupplier now;
    private final Map<Key, Attempt> attempts = new LinkedHashMap<>();
    private Consumer<Refusal> listener = refusal -> {};

    /** Creates an empty list on a clock of monotonic milliseconds. */
    public RefusedStores(LongSupplier now) {
        this.now = now;
    }

    /** Sets the listener for refusals. It is not called while a store repeats the same attempt. */
    public void listener(Consumer<Refusal> changed) {
        listener = changed;
    }

    public void onRefused(Refusal refusal) {
        prune();
        Key key = new Key(refusal.storeId(), refusal.cause() == Cause.CLUSTER);
        Attempt before = attempts.remove(key);
        if (attempts.size() == STORES_MAX) {
            attempts.remove(attempts.keySet().iterator().next());
        }
        attempts.put(key, new Attempt(refusal, now.getAsLong()));
        if (before == null || !before.refusal().equals(refusal)) {
            listener.accept(refusal);
        }
    }

    public void onRegistered(long storeId) {
        attempts.remove(new Key(storeId, false));
    }

    /** Returns the refusal of a store of this cluster. */
    public Optional<Refusal> get(long storeId) {
        prune();
        return Optional.ofNullable(attempts.get(new Key(storeId, false))).map(Attempt::refusal);
    }

    /** Returns the refusals in ascending order of store id. */
    public List<Entry> list() {
        prune();
        return attempts.values().stream()
                .sorted(
                        Comparator.comparing(
                                attempt -> attempt.refusal().storeId(), Long::compareUnsigned))
                .map(attempt -> new Entry(attempt.refusal(), now.getAsLong() - attempt.at()))
                .toList();
    }

    private void prune() {
        attempts.values().removeIf(attempt -> now.getAsLong() - attempt.at() > KEPT_MILLIS);
    }
}
