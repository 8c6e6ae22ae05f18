package org.pdtoolkit.placement.tso.local;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.KeyWatch;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.TimestampWindow;

/**
 * Manages the Local TSO allocators on this member. Watches the KV store and keeps one allocator per
 * datacentre that has members. If a member of another datacentre has taken over the allocator of
 * this member's datacentre, requests a transfer back.
 *
 * <p>Use only on the "cluster" thread, except {@link #allocate}, {@link #holders} and {@link
 * #locations}, which are thread-safe.
 */
public final class LocalAllocators {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /** Interval of the periodic reload, in case a watch misses a change. */
    private static final long READ_NANOS = 10_000 * NANOS_PER_MILLI;

    private static final long RETRY_NANOS = 200 * NANOS_PER_MILLI;

    /**
     * How long a member of another datacentre may run this datacentre's allocator before this
     * member requests a transfer back.
     */
    private static final long AWAY_NANOS = 10_000 * NANOS_PER_MILLI;

    /** TTL of a transfer request. Until it expires, only the target may take over the allocator. */
    private static final long TRANSFER_TTL_SECONDS = 10;

    private final AllocatorContext tools;
    private final Consensus consensus;
    private final Datacentres.Reader reader;
    private final KeyWatch registered;
    private final KeyWatch others;
    private final SortedMap<String, LocalAllocator> allocators = new TreeMap<>();

    /**
     * The time at which a member of another datacentre was first seen running this datacentre's
     * allocator.
     */
    private long awaySinceNanos = Long.MIN_VALUE;

    private boolean running;
    private boolean reading;
    private boolean readAgain;
    private long nextReadNanos;

    /** The state of all datacentres, as last read. Written only by the "cluster" thread. */
    private volatile Datacentres known = Datacentres.NONE;

    /**
     * The serving allocators, by datacentre. Copy-on-write; written only by the "cluster" thread.
     */
    private volatile Map<String, LocalServingTerm> servingTerms = Map.of();

    public LocalAllocators(AllocatorContext tools, Consensus consensus) {
        this.tools = tools;
        this.consensus = consensus;
        this.reader = new Datacentres.Reader(tools.kv(), tools.keys(), tools.config().memberIdOf());
        this.registered = watch(tools.keys().dcLocations());
        this.others = watch(tools.keys().localTso());
    }

    private KeyWatch watch(Bytes prefix) {
        return new KeyWatch(
                tools.kv(), KeyRange.prefix(prefix), this::changed, compacted -> openAgain());
    }

    /** Starts watching the datacentres. Does nothing if Local TSO is disabled. */
    public void start() {
        if (tools.config().localTso()) {
            running = true;
            openAgain();
        }
    }

    private void openAgain() {
        registered.open(0);
        others.open(0);
        read();
    }

    public void stop() {
        running = false;
        registered.close();
        others.close();
        allocators.values().forEach(LocalAllocator::stop);
        allocators.clear();
    }

    // --- watching the KV store

    private void changed(WatchListener.Event change) {
        boolean window = KeyPath.isAllocatorTimestamp(change.pair().key());
        // Skip reloading the datacentres if an allocator's leader key was only moved to a new
        // lease, which happens periodically.
        boolean kept =
                change.type() == WatchListener.EventType.PUT
                        && change.pair().createRevision() != change.pair().modRevision();
        if (!window && !kept) {
            read();
        }
    }

    private void read() {
        if (reading) {
            readAgain = true;
            return;
        }
        reading = true;
        readAgain = false;
        nextReadNanos = tools.time().monotonicNanos() + READ_NANOS;
        reader.read((found, error) -> {
            reading = false;
            if (!running) {
                return;
            }
            if (error != null) {
                nextReadNanos = tools.time().monotonicNanos() + RETRY_NANOS;
            } else if (found.revision() >= known.revision()) {
                follow(found);
            }
            if (readAgain) {
                read();
            }
        });
    }

    private void follow(Datacentres found) {
        known = withMembersOnly(found);
        for (Datacentre each : known.byName().values()) {
            if (!each.members().isEmpty()) {
                allocators.computeIfAbsent(each.name(), this::allocator);
            }
        }
        List<String> unused = new ArrayList<>();
        allocators.forEach((name, allocator) -> {
            Datacentre datacentre = known.byName().get(name);
            if (datacentre == null || datacentre.members().isEmpty()) {
                allocator.stop();
                unused.add(name);
            } else {
                allocator.update(datacentre, known.revision());
            }
        });
        unused.forEach(allocators::remove);
    }

    /** Filters out removed members, whose dc-location keys remain in the store. */
    private Datacentres withMembersOnly(Datacentres found) {
        Set<Long> ids = new HashSet<>();
        consensus.members().forEach(member -> ids.add(member.id()));
        SortedMap<String, Datacentre> all = new TreeMap<>();
        found.byName()
                .forEach((name, each) ->
                        all.put(
                                name,
                                each.withMembers(
                                        each.members().stream().filter(ids::contains).toList())));
        return new Datacentres(found.revision(), all);
    }

    private LocalAllocator allocator(String name) {
        return new LocalAllocator(tools, name, office -> publish(name, office));
    }

    private void publish(String name, LocalServingTerm office) {
        Map<String, LocalServingTerm> changed = new TreeMap<>(servingTerms);
        if (office == null) {
            changed.remove(name);
        } else {
            changed.put(name, office);
        }
        servingTerms = changed;
    }

    /** Runs periodic work. Called about every 25 ms. */
    public void tick() {
        if (!running) {
            return;
        }
        long now = tools.time().monotonicNanos();
        allocators.values().forEach(LocalAllocator::tick);
        if (now >= nextReadNanos) {
            read();
        }
        reclaimIfRemote(now);
    }

    /** Requests this datacentre's allocator back if a member of another datacentre holds it. */
    private void reclaimIfRemote(long now) {
        Datacentre home = known.byName().get(tools.config().datacentre());
        boolean away =
                home != null
                        && home.held()
                        && home.next() == 0
                        && home.members().contains(tools.memberId())
                        && !home.members().contains(home.holder());
        if (!away) {
            awaySinceNanos = Long.MIN_VALUE;
        } else if (awaySinceNanos == Long.MIN_VALUE) {
            awaySinceNanos = now;
        } else if (now - awaySinceNanos >= AWAY_NANOS) {
            awaySinceNanos = now;
            // Ignore a conflict: another member of this datacentre may have requested it first.
            var unused = requestTransfer(home.name(), tools.memberId());
        }
    }

    // --- serving

    /**
     * Returns the id of the member that runs each datacentre's allocator, or 0 if none does, by
     * datacentre name. Thread-safe.
     */
    public SortedMap<String, Long> holders() {
        SortedMap<String, Long> holders = new TreeMap<>();
        for (Datacentre each : known.byName().values()) {
            if (!each.members().isEmpty()) {
                holders.put(each.name(), each.holder());
            }
        }
        return holders;
    }

    /** Returns the datacentre of each member that has published one, by member id. Thread-safe. */
    public SortedMap<Long, String> locations() {
        SortedMap<Long, String> locations = new TreeMap<>();
        for (Datacentre each : known.byName().values()) {
            each.members().forEach(member -> locations.put(member, each.name()));
        }
        return locations;
    }

    /**
     * Allocates local timestamps for a datacentre; see {@link
     * org.pdtoolkit.placement.PdDatacentres#allocateTimestamps}. Thread-safe.
     */
    public long allocate(String datacentre, long count) {
        LocalServingTerm office = servingTerms.get(datacentre);
        if (office != null) {
            return office.allocate(count);
        }
        throw new PlacementException(
                known.byName().containsKey(datacentre)
                        ? PlacementError.NOT_ALLOCATOR
                        : PlacementError.DATACENTRE_NOT_FOUND,
                datacentre);
    }

    /**
     * Advances all allocators on this member past {@code timestamp}; see {@link
     * org.pdtoolkit.placement.PdDatacentres#syncMaxTimestamp}.
     */
    public CompletableFuture<SyncResult> pass(long timestamp) {
        List<CompletableFuture<Long>> passed = new ArrayList<>();
        List<LocalAllocator> asked = new ArrayList<>();
        List<String> names = new ArrayList<>();
        allocators.forEach((name, allocator) -> {
            TimestampWindow window = allocator.window();
            if (window != null) {
                passed.add(window.advancePast(timestamp));
                asked.add(allocator);
                names.add(name);
            }
        });
        return CompletableFuture.allOf(passed.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> toSyncResult(passed, asked, names));
    }

    /**
     * Builds the response from only those allocators that this member still leads, because the rest
     * may have moved to another member.
     */
    private static SyncResult toSyncResult(
            List<CompletableFuture<Long>> passed, List<LocalAllocator> asked, List<String> names) {
        OptionalLong largest = OptionalLong.empty();
        List<String> held = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            if (asked.get(i).holds()) {
                held.add(names.get(i));
                largest = OptionalLong.of(Math.max(largest.orElse(0), passed.get(i).join()));
            }
        }
        return new SyncResult(largest, held);
    }

    // --- transfers

    /**
     * Requests a transfer of a datacentre's allocator to {@code target}; see {@link
     * org.pdtoolkit.placement.PdDatacentres#transferAllocator}.
     *
     * @param probe calls the target. The holder steps down as soon as the transfer is requested, so
     *     that happens only after the target has responded
     */
    public CompletableFuture<Void> transfer(
            String datacentre, Member target, Supplier<CompletableFuture<?>> probe) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        reader.read((found, error) -> {
            Datacentre asked = error == null ? found.byName().get(datacentre) : null;
            if (error != null) {
                answer.completeExceptionally(store(error));
            } else if (asked == null) {
                answer.completeExceptionally(
                        new PlacementException(PlacementError.DATACENTRE_NOT_FOUND, datacentre));
            } else if (found.byName().values().stream()
                    .noneMatch(each -> each.members().contains(target.id()))) {
                answer.completeExceptionally(
                        new PlacementException(PlacementError.MEMBER_NOT_FOUND, target.name()));
            } else if (asked.holder() == target.id()) {
                answer.complete(null);
            } else {
                pass(
                        responding(target, probe)
                                .thenCompose(up -> requestTransfer(datacentre, target.id())),
                        answer);
            }
        });
        return answer;
    }

    private static CompletableFuture<Void> responding(
            Member target, Supplier<CompletableFuture<?>> probe) {
        return probe.get()
                .handle((response, failure) -> {
                    if (failure == null) {
                        return null;
                    }
                    throw new PlacementException(
                            PlacementError.STORE,
                            "cannot transfer the allocator: member "
                                    + target.name()
                                    + " is not responding; start it, or choose"
                                    + " another member");
                });
    }

    private static void pass(CompletableFuture<Void> from, CompletableFuture<Void> to) {
        var unused =
                from.whenComplete((done, failure) -> {
                    if (failure == null) {
                        to.complete(null);
                    } else {
                        to.completeExceptionally(KvException.unwrapped(failure));
                    }
                });
    }

    /**
     * Requests an allocator transfer by writing the next-leader key. The member that runs the
     * allocator sees the key and steps down.
     */
    private CompletableFuture<Void> requestTransfer(String datacentre, long memberId) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        Bytes key = tools.keys().nextAllocator(datacentre);
        Bytes value = Bytes.utf8(Long.toUnsignedString(memberId));
        tools.kv()
                .leaseGrant(
                        TRANSFER_TTL_SECONDS,
                        (lease, refused) -> {
                            if (refused != null) {
                                answer.completeExceptionally(store(refused));
                                return;
                            }
                            tools.kv()
                                    .txn(
                                            List.of(Compare.absent(key)),
                                            List.of(Op.Put.of(key, value, lease.id())),
                                            List.of(),
                                            (result, error) -> {
                                                if (error != null) {
                                                    answer.completeExceptionally(store(error));
                                                } else if (!result.succeeded()) {
                                                    answer.completeExceptionally(
                                                            new PlacementException(
                                                                    PlacementError.TXN_CONFLICT,
                                                                    "a transfer of"
                                                                            + " this Local TSO"
                                                                            + " allocator is"
                                                                            + " already in"
                                                                            + " progress"));
                                                } else {
                                                    answer.complete(null);
                                                }
                                            });
                        });
        return answer;
    }

    private static PlacementException store(KvException error) {
        return new PlacementException(PlacementError.STORE, error.getMessage(), error);
    }
}
