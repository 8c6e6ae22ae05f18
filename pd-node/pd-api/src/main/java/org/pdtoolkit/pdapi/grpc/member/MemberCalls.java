package org.pdtoolkit.pdapi.grpc.member;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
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
    private final PdLeadership leadership;
    private final PdDatacentres datacentres;
    private final LeaderChange change;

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
                .loadingLeader()
                .or(leadership::leader)
                .filter(leader -> !leader.clientUrls().isEmpty())
                .ifPresent(leader -> response.setLeader(message(leader)));
        leadership.raftLeader().ifPresent(leader -> response.setEtcdLeader(message(leader)));
        allocators(datacentres.allocators(), datacentres.locations(), leadership.members())
                .forEach((name, host) -> response.putTsoAllocatorLeaders(name, message(host)));
        return response.build();
    }

    /**
     * Returns a member with client URLs for every dc-location, or for none. PD's Go client forgets
     * a dc-location that is listed without a URL, and then panics (client-go 2.0.7). While an
     * allocator has no holder, another member stands in, preferably one of its dc-location. That
     * member rejects requests, so clients ask again.
     *
     * @param locations the dc-location of each member, by id
     */
    static Map<String, Member> allocators(
            Map<String, Optional<Member>> holders,
            Map<Long, String> locations,
            List<Member> members) {
        Map<String, Member> hosts = new TreeMap<>();
        holders.forEach((name, holder) -> {
            Stream<Member> local =
                    members.stream().filter(member -> name.equals(locations.get(member.id())));
            Stream.concat(holder.stream(), Stream.concat(local, members.stream()))
                    .filter(member -> !member.clientUrls().isEmpty())
                    .findFirst()
                    .ifPresent(member -> hosts.put(name, member));
        });
        return hosts;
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
