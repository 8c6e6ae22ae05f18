package org.pdtoolkit.cluster.support;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PdIds;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdLeadership.MemberDetails;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.id.IdPool;

/**
 * A fake of the placement module (PD leader election, TSO and ids). Tests set its state through the
 * fields, and the fake records the calls that it receives.
 */
public final class ScriptedPlacement
        implements PdLeadership, PdTimestamps, PdDatacentres, PdIds, PdCluster {
    public volatile long clusterId = 0x8000_0000_0000_0007L;
    public volatile boolean serving = true;

    /**
     * Simulates a PD leader that has stopped serving: if true, this member is still reported as
     * leader even when {@link #serving} is false and requests are rejected.
     */
    public volatile boolean fenced;

    public volatile boolean bootstrapped;
    public volatile long bootstrapTimeNanos;
    public volatile List<Member> members = List.of(member(1));
    public volatile Optional<Member> leader = Optional.of(member(1));
    public volatile Optional<Member> raftLeader = Optional.of(member(1));
    public volatile Optional<PlacementException> failure = Optional.empty();
    public final List<String> calls = new CopyOnWriteArrayList<>();

    /** Leader priorities by member name; members of one cluster may share the map. */
    public volatile Map<String, Integer> priorities = new ConcurrentHashMap<>();

    /** Called with the target's name on a leader transfer. */
    public volatile Consumer<String> onTransfer = name -> {};

    public volatile List<Election> elections = List.of();

    /**
     * The member that hosts the local TSO allocator of each datacentre. Local TSO is enabled if
     * this is not empty.
     */
    public volatile Map<String, Optional<Member>> allocators = Map.of();

    /** The datacentres whose local TSO allocators run on this member. */
    public volatile List<String> heldHere = List.of();

    private final AtomicLong ids = new AtomicLong();
    private final IdPool idPool = new IdPool();
    private final AtomicLong timestamps = new AtomicLong(1L << 40);

    /** Serves timestamp requests. The default returns increasing numbers. */
    public volatile LongUnaryOperator timestampSource = this::nextTimestamp;

    public static Member member(int number) {
        return new Member(
                -number,
                "pd" + number,
                List.of("http://127.0.0.1:" + (2379 + 10 * number + 1)),
                List.of("http://127.0.0.1:" + (2379 + 10 * number)),
                false);
    }

    public long nextTimestamp(long count) {
        if (!serving) {
            throw new PlacementException(PlacementError.NOT_LEADER, "not serving");
        }
        if (count < 1 || count > 1 << 18) {
            throw new PlacementException(PlacementError.TSO_COUNT_INVALID, "count " + count);
        }
        return timestamps.addAndGet(count);
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public Optional<Member> leader() {
        return leader;
    }

    @Override
    public boolean serving() {
        return serving;
    }

    @Override
    public boolean promoted() {
        return serving || fenced;
    }

    @Override
    public long allocateTimestamps(long count) {
        if (!allocators.isEmpty()) {
            throw new PlacementException(PlacementError.TSO_SHARED, "ask the allocators");
        }
        return timestampSource.applyAsLong(count);
    }

    /**
     * Allocates global timestamps. The future completes on another thread if Local TSO is enabled.
     */
    @Override
    public CompletableFuture<Long> allocateGlobalTimestamps(long count) {
        return allocators.isEmpty()
                ? PdTimestamps.super.allocateGlobalTimestamps(count)
                : CompletableFuture.supplyAsync(() -> timestampSource.applyAsLong(count));
    }

    @Override
    public CompletableFuture<Long> allocateIds(int count) {
        return failure.<CompletableFuture<Long>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(ids.addAndGet(count)));
    }

    @Override
    public IdPool idPool() {
        return idPool;
    }

    @Override
    public boolean bootstrapped() {
        return bootstrapped;
    }

    @Override
    public CompletableFuture<Void> bootstrap(
            Bytes cluster, long storeId, Bytes store, long regionId, Bytes region) {
        calls.add("bootstrap store " + storeId + " region " + regionId);
        if (failure.isEmpty()) {
            bootstrapped = true;
        }
        return outcome();
    }

    @Override
    public long bootstrapTimeNanos() {
        return bootstrapTimeNanos;
    }

    @Override
    public List<Member> members() {
        return members;
    }

    @Override
    public Optional<Member> raftLeader() {
        return raftLeader;
    }

    @Override
    public CompletableFuture<MemberDetails> memberDetails(long memberId) {
        int priority =
                members.stream()
                        .filter(member -> member.id() == memberId)
                        .map(member -> priorities.getOrDefault(member.name(), 0))
                        .findFirst()
                        .orElse(0);
        return CompletableFuture.completedFuture(
                new MemberDetails(priority, "/deploy", "9.0.0", "c0ffee"));
    }

    @Override
    public CompletableFuture<Void> setLeaderPriority(String memberName, int priority) {
        calls.add("priority " + memberName + " " + priority);
        if (!known(memberName)) {
            return missing(memberName);
        }
        priorities.put(memberName, priority);
        return outcome();
    }

    @Override
    public CompletableFuture<Void> deleteLeaderPriority(long memberId) {
        calls.add("no priority " + Long.toUnsignedString(memberId));
        return outcome();
    }

    @Override
    public CompletableFuture<List<Election>> elections() {
        return CompletableFuture.completedFuture(elections);
    }

    @Override
    public CompletableFuture<Void> transferLeader(String memberName) {
        calls.add("transfer " + memberName);
        if (!known(memberName)) {
            return missing(memberName);
        }
        onTransfer.accept(memberName);
        return outcome();
    }

    @Override
    public CompletableFuture<Void> resignLeader() {
        calls.add("resign");
        return outcome();
    }

    @Override
    public boolean localTsoEnabled() {
        return !allocators.isEmpty();
    }

    @Override
    public long allocateTimestamps(String datacentre, long count) {
        if (!allocators.containsKey(datacentre)) {
            throw new PlacementException(PlacementError.DATACENTRE_NOT_FOUND, datacentre);
        }
        if (!heldHere.contains(datacentre)) {
            throw new PlacementException(PlacementError.NOT_ALLOCATOR, datacentre);
        }
        return timestamps.addAndGet(count << SUFFIX_BITS);
    }

    @Override
    public Map<String, Optional<Member>> allocators() {
        return allocators;
    }

    @Override
    public Map<Long, String> locations() {
        Map<Long, String> locations = new ConcurrentHashMap<>();
        allocators.forEach(
                (name, holder) -> holder.ifPresent(member -> locations.put(member.id(), name)));
        return locations;
    }

    @Override
    public CompletableFuture<Void> transferAllocator(String datacentre, String memberName) {
        calls.add("transfer " + datacentre + " to " + memberName);
        if (!allocators.containsKey(datacentre)) {
            return CompletableFuture.failedFuture(
                    new PlacementException(PlacementError.DATACENTRE_NOT_FOUND, datacentre));
        }
        return known(memberName) ? outcome() : missing(memberName);
    }

    @Override
    public CompletableFuture<SyncResult> syncMaxTimestamp(long timestamp) {
        long before = timestamps.getAndAccumulate(timestamp, Math::max);
        return CompletableFuture.completedFuture(new SyncResult(OptionalLong.of(before), heldHere));
    }

    @Override
    public CompletableFuture<Registration> registerAllocator(String datacentre) {
        return allocators.containsKey(datacentre)
                ? CompletableFuture.completedFuture(new Registration(1, timestamps.get()))
                : CompletableFuture.failedFuture(
                        new PlacementException(PlacementError.DATACENTRE_NOT_FOUND, datacentre));
    }

    private boolean known(String memberName) {
        return members.stream().anyMatch(member -> member.name().equals(memberName));
    }

    private CompletableFuture<Void> outcome() {
        return failure.<CompletableFuture<Void>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private static CompletableFuture<Void> missing(String memberName) {
        return CompletableFuture.failedFuture(
                new PlacementException(PlacementError.MEMBER_NOT_FOUND, memberName));
    }
}
