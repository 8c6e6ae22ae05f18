package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Response;

/** Calls a method of PD's gRPC service on the PD leader. */
public final class LeaderRpc {
    private LeaderRpc() {}

    /**
     * Finds the leader, adds the request header and sends the request.
     *
     * @param what describes the call in error messages, such as "get the GC state"
     * @param method a method of {@code pdpb.PD}, such as {@code GetGCState}
     * @throws CtlException if the call fails or the response header has an error
     */
    public static ProtoMessage call(
            PdClient client, String what, String method, ProtoMessage request) {
        Response listed = client.call("get the leader", MemberApi.MEMBERS);
        Members members = Json.read(MemberApi.MEMBERS, listed.body());
        Endpoint leader = leader(members, what);
        // The caller id distinguishes pdctl from a store, from which PD may withhold the GC state.
        long clusterId = members.header().clusterId();
        request.with(1, new ProtoMessage().with(1, clusterId).with(3, "pdctl"));
        GrpcCall call = new GrpcCall(client.connection());
        ProtoMessage response =
                call.askLeader(
                        what,
                        routes(members, leader, listed.from()),
                        leader,
                        "pdpb.PD/" + method,
                        request);
        ProtoMessage error = response.message(1).message(2);
        if (error.number(1) != 0) {
            throw call.headerError(
                    what,
                    error.text(2),
                    "check that the cluster is bootstrapped: pdctl cluster status");
        }
        return response;
    }

    /**
     * Returns the addresses to call, in order. An address that no member advertises is a forwarded
     * port or a load balancer, behind which the advertised ones are often out of reach.
     */
    private static List<Endpoint> routes(Members members, Endpoint leader, Endpoint given) {
        if (given.equals(leader)) {
            return List.of(leader);
        }
        boolean advertised =
                members.members().stream()
                        .anyMatch(member -> member.clientUrls().contains(given.base()));
        return advertised ? List.of(leader, given) : List.of(given, leader);
    }

    /**
     * Returns the PD leader's first client URL.
     *
     * @throws CtlException with {@link ExitCode#NO_LEADER} if there is no leader
     */
    public static Endpoint leader(Members members, String what) {
        return members.members().stream()
                .filter(member ->
                        members.pdLeader() != null
                                && member.name().equals(members.pdLeader().name()))
                .flatMap(member -> member.clientUrls().stream())
                .findFirst()
                .map(url -> Endpoint.parseList(url).get(0))
                .orElseThrow(() ->
                        new CtlException(
                                ExitCode.NO_LEADER,
                                "cannot " + what + ": the cluster has no leader",
                                "check the members with 'pdctl health'"));
    }
}
