package org.pdtoolkit.pdapi.http.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.kv.group.RaftState;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ElectionEndpoints;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.Succession;
import org.pdtoolkit.placement.Voting;

/**
 * Shows the Raft state of the member that receives the request. It needs no quorum, and waits for
 * no thread that may be stuck. PD does not have this endpoint.
 */
public final class RaftEndpoints implements HttpEndpoints {
    private static final long SUCCESSION_MILLIS = 1_000;

    /**
     * The state of this member.
     *
     * @param hasRegions whether it could lead with its regions
     */
    public record Local(
            String name,
            String release,
            String storage,
            RaftState raft,
            List<PeerStatus> peers,
            boolean hasRegions,
            long regions) {}

    private final Consensus consensus;
    private final PdLeadership leadership;
    private final Supplier<Local> local;
    private final Supplier<CompletableFuture<Succession>> succession;

    /**
     * Creates the endpoint.
     *
     * @param succession fails unless this member is the PD leader
     */
    public RaftEndpoints(
            Consensus consensus,
            PdLeadership leadership,
            Supplier<Local> local,
            Supplier<CompletableFuture<Succession>> succession) {
        this.consensus = consensus;
        this.leadership = leadership;
        this.local = local;
        this.succession = succession;
    }

    @Override
    public void addTo(Router router) {
        router.add(RaftApi.STATE, this::show);
    }

    private CompletionStage<HttpReply> show(HttpCall call, List<String> variables) {
        CompletableFuture<Succession> known =
                leadership.serving() ? succession.get() : CompletableFuture.completedFuture(null);
        return known.orTimeout(SUCCESSION_MILLIS, TimeUnit.MILLISECONDS)
                .handle((next, failure) -> HttpResponses.ok(describe(next)));
    }

    private RaftApi.RaftState describe(Succession next) {
        Local self = local.get();
        RaftState raft = self.raft();
        List<String> unreachable =
                self.peers().stream()
                        .filter(peer -> !peer.member().learner() && !peer.isLinked())
                        .map(peer -> peer.member().id())
                        .filter(id -> id != consensus.memberId())
                        .map(this::name)
                        .toList();
        Voting voting = Voting.of(consensus.latestElection(), 0, System.nanoTime(), this::name);
        return new RaftApi.RaftState(
                self.name(),
                Long.toUnsignedString(consensus.memberId()),
                raft.role(),
                raft.term(),
                name(raft.vote()),
                raft.lastIndex(),
                raft.lastTerm(),
                raft.commitIndex(),
                raft.appliedIndex(),
                raft.snapshotIndex(),
                raft.contactMillis().isPresent() ? raft.contactMillis().getAsLong() : null,
                name(consensus.leaderId()),
                leadership.leader().map(Member::name).orElse(""),
                self.release(),
                self.storage(),
                self.hasRegions(),
                self.regions(),
                unreachable,
                voting.omittedRounds(),
                ElectionEndpoints.rounds(voting),
                next == null
                        ? null
                        : new RaftApi.Succession(
                                next.ownPriority(),
                                next.nextCheckMillis(),
                                next.candidates().stream().map(RaftEndpoints::candidate).toList()));
    }

    private static RaftApi.Candidate candidate(Succession.Candidate one) {
        return new RaftApi.Candidate(
                one.name(), one.priority(), one.obstacle(), one.failures(), one.heldBackMillis());
    }

    private String name(long id) {
        return consensus.members().stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse(id == 0 ? "" : Long.toHexString(id));
    }
}
