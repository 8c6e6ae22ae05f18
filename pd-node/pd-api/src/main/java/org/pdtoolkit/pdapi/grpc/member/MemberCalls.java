package org.pdtoolkit.pdapi.grpc.member;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.pdpb.GetClusterInfoRequest;
import org.pdtoolkit.wire.pdpb.GetClusterInfoResponse;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.ServiceMode;

/**
 * Handles the calls by which clients discover the members and the leader. Thread-safe and
 * non-blocking.
 */
public final class MemberCalls implements PdCalls {
    private static final org.pdtoolkit.wire.pdpb.Member NO_MEMBER =
            org.pdtoolkit.wire.pdpb.Member.getDefaultInstance();

    private final PdLeadership leadership;
    private final PdDatacentres datacentres;
    private final LeaderChange change;

    /** The member last known to host the Local TSO allocator of each dc-location. */
    private final Map<String, Member> servedBy = new ConcurrentHashMap<>();

    public MemberCalls(PdLeadership leadership, PdDatacentres datacentres, LeaderChange change) {
        this.leadership = leadership;
        this.datacentres = datacentres;
        this.change = change;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryAsync(
                        PDGrpc.getGetMembersMethod(),
                        Access.ANY_MEMBER,
                        request -> change.awaitLeader().thenApply(over -> members()))
                .unary(PDGrpc.getGetClusterInfoMethod(), Access.ANY_MEMBER, MemberCalls::modes);
    }

    private GetMembersResponse members() {
        GetMembersResponse.Builder response = GetMembersResponse.newBuilder();
        leadership.members().forEach(member -> response.addMembers(message(member)));
        // Omit a leader that has not published its client URLs yet, because clients give up on a
        // leader without URLs.
        leadership
                .leader()
                .filter(leader -> !leader.clientUrls().isEmpty())
                .ifPresent(leader -> response.setLeader(message(leader)));
        leadership.raftLeader().ifPresent(leader -> response.setEtcdLeader(message(leader)));
        datacentres
                .allocators()
                .forEach(
                        (name, leader) ->
                                response.putTsoAllocatorLeaders(name, allocator(name, leader)));
        return response.build();
    }

    /**
     * Returns the member that hosts the Local TSO allocator of a dc-location. During a transfer,
     * returns the previous host, which rejects requests so that clients retry. Returning no member
     * would make PD's Go client exit its process (client-go 2.0.7).
     */
    private org.pdtoolkit.wire.pdpb.Member allocator(String datacentre, Optional<Member> now) {
        now.ifPresent(leader -> servedBy.put(datacentre, leader));
        Member leader = servedBy.get(datacentre);
        return leader == null ? NO_MEMBER : message(leader);
    }

    private static GetClusterInfoResponse modes(GetClusterInfoRequest request) {
        return GetClusterInfoResponse.newBuilder().addServiceModes(ServiceMode.PD_SVC_MODE).build();
    }

    private static org.pdtoolkit.wire.pdpb.Member message(Member member) {
        return org.pdtoolkit.wire.pdpb.Member.newBuilder()
                .setName(member.name())
                .setMemberId(member.id())
                .addAllPeerUrls(member.peerUrls())
                .addAllClientUrls(member.clientUrls())
                .build();
    }
}
