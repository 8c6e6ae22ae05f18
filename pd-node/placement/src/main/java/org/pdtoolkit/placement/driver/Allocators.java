package org.pdtoolkit.placement.driver;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.TimestampWindow;
import org.pdtoolkit.placement.tso.local.AllocatorContext;
import org.pdtoolkit.placement.tso.local.GlobalAllocator;
import org.pdtoolkit.placement.tso.local.LocalAllocators;

/**
 * Holds this member's global and Local TSO allocators, and routes calls between allocators to the
 * right member.
 *
 * <p>Use only on the "cluster" thread, unless an allocator's method is documented as thread-safe.
 */
final class Allocators {
    final GlobalAllocator global;
    final LocalAllocators local;

    private final Consensus consensus;
    private final OwnerExecutor owner;
    private final AllocatorPeers peers;
    private final LongSupplier leaderId;
    private final BooleanSupplier serving;

    /**
     * @param window maintains the persisted upper bound of the global timestamps
     * @param leaderId supplies the id of the known PD leader, or 0
     * @param serving supplies whether this member may currently serve as PD leader
     */
    Allocators(
            PlacementConfig config,
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            KeyPath keys,
            EventSink events,
            OwnerExecutor owner,
            AllocatorPeers peers,
            TimestampWindow window,
            LongSupplier leaderId,
            BooleanSupplier serving) {
        this.consensus = consensus;
        this.owner = owner;
        this.peers = peers;
        this.leaderId = leaderId;
        this.serving = serving;
        AllocatorContext tools =
                new AllocatorContext(
                        kv,
                        time,
                        keys,
                        consensus.memberId(),
                        config,
                        events,
                        this::registerWithLeader);
        this.global = new GlobalAllocator(tools, window, this::syncMaxTimestamp);
        this.local = new LocalAllocators(tools, consensus);
    }

    /** Handles the registration of a Local TSO allocator, which may run on any member. */
    CompletableFuture<Registration> register(String datacentre) {
        // Check again that this member is PD leader when the registration completes, because a
        // newer leader would not know of it.
        return stillServing(global.register(datacentre));
    }

    /** Transfers an allocator. Synchronizing with the lowest timestamp only probes the target. */
    CompletableFuture<Void> transfer(String datacentre, Member target) {
        return local.transfer(datacentre, target, () -> syncMaxTimestamp(target.id(), 1));
    }

    CompletableFuture<Long> allocateGlobal(long count) {
        return stillServing(global.allocate(count));
    }

    private <T> CompletableFuture<T> stillServing(CompletableFuture<T> answer) {
        return answer.thenApply(result -> {
            if (!serving.getAsBoolean()) {
                throw new PlacementException(
                        PlacementError.NOT_LEADER_ANYMORE, "leadership expired during the request");
            }
            return result;
        });
    }

    private CompletableFuture<Registration> registerWithLeader(String datacentre) {
        long leader = leaderId.getAsLong();
        if (leader == consensus.memberId()) {
            return register(datacentre);
        }
        return member(leader)
                .map(member -> onOwner(peers.registerAllocator(member, datacentre)))
                .orElseGet(() -> failed(PlacementError.NOT_LEADER, "no PD leader is known"));
    }

    private CompletableFuture<SyncResult> syncMaxTimestamp(long memberId, long timestamp) {
        if (memberId == consensus.memberId()) {
            return local.pass(timestamp);
        }
        return member(memberId)
                .map(member -> onOwner(peers.syncMaxTimestamp(member, timestamp)))
                .orElseGet(() ->
                        failed(
                                PlacementError.TSO_NOT_AGREED,
                                "cannot synchronize with a Local TSO"
                                        + " allocator: the member that runs it is not in"
                                        + " the member list"));
    }

    private Optional<Member> member(long id) {
        return consensus.members().stream()
                .filter(member -> member.id() == id && !member.clientUrls().isEmpty())
                .findFirst();
    }

    private static <T> CompletableFuture<T> failed(PlacementError error, String message) {
        return CompletableFuture.failedFuture(new PlacementException(error, message));
    }

    private <T> CompletableFuture<T> onOwner(CompletableFuture<T> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        var unused =
                call.whenComplete((result, failure) ->
                        owner.execute(() -> {
                            if (failure == null) {
                                answer.complete(result);
                            } else {
                                answer.completeExceptionally(failure);
                            }
                        }));
        return answer;
    }
}
