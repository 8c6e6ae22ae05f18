package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The member list returned by {@code GET /pd/api/v1/members}.
 *
 * @param clusterId the cluster id as an unsigned decimal
 * @param members the members in PD's order
 * @param leader the name of the PD leader; empty if there is none, or it still loads its regions
 * @param etcdLeader the name of the Raft leader; empty if there is none
 */
public record Members(String clusterId, List<Member> members, String leader, String etcdLeader) {

    /** The endpoint of the member list. */
    public static final String PATH = "/pd/api/v1/members";

    /**
     * A PD member.
     *
     * @param name empty if the member has never started
     * @param id the member id as an unsigned decimal
     * @param leaderPriority higher values are preferred as leader; 0 if unset
     */
    public record Member(
            String name,
            String id,
            List<String> clientUrls,
            long leaderPriority,
            String version,
            String dcLocation,
            String deployPath) {

        /**
         * Returns the client URLs as endpoints.
         *
         * @throws CtlException with {@link ExitCode#CANNOT_CONNECT} if there are none, as in the
         *     first moments of a new member
         */
        public List<Endpoint> endpoints() {
            if (clientUrls.isEmpty()) {
                throw new CtlException(
                        ExitCode.CANNOT_CONNECT,
                        (name.isEmpty() ? "member " + id : name)
                                + " has not published its client URLs yet",
                        "wait for its start with 'pdctl wait ready'");
            }
            return Endpoint.parseList(String.join(",", clientUrls));
        }
    }

    public Members {
        members = List.copyOf(members);
    }

    /** Returns false if the response came from a member that did not know the cluster id yet. */
    public boolean hasClusterId() {
        return !clusterId.isEmpty() && !clusterId.equals("0");
    }

    /** Reads the members from the PD leader. */
    public static Members read(PdClient client) {
        return parse(client.get("get the members", PATH).body());
    }

    /** Parses a response of {@link #PATH}. */
    public static Members parse(String body) {
        return of(Json.parse(body));
    }

    /** Like {@link #parse}, but also names a leader that still loads its regions. */
    public static Members withLoadingLeader(String body) {
        return of(Json.parse(body), true);
    }

    /** Like {@link #parse}, for a response that is already JSON values. */
    public static Members of(Object tree) {
        return of(tree, false);
    }

    private static Members of(Object tree, boolean loadingCounts) {
        List<Member> members = new ArrayList<>();
        // PD omits the list, together with the leader, while it starts.
        boolean hasLeader = Json.field(tree, "leader") != null;
        for (Object item :
                hasLeader ? Fields.list(tree, "members") : Fields.listOrEmpty(tree, "members")) {
            members.add(member(item));
        }
        return new Members(
                Json.text(Json.field(tree, "header"), "cluster_id"),
                members,
                loadingCounts || Json.field(tree, "leader_loading") == null
                        ? Json.text(Json.field(tree, "leader"), "name")
                        : "",
                Json.text(Json.field(tree, "etcd_leader"), "name"));
    }

    /** Returns the leader of each local TSO allocator in a response, by datacentre. */
    public static Map<String, String> allocators(Object tree) {
        Map<String, String> leaders = new TreeMap<>();
        if (Json.field(tree, "tso_allocator_leaders") instanceof Map<?, ?> all) {
            all.forEach((name, leader) -> leaders.put(name.toString(), Json.text(leader, "name")));
        }
        return leaders;
    }

    /** Parses one member, such as the response of {@code GET /pd/api/v1/leader}. */
    public static Member member(Object item) {
        return new Member(
                Json.text(item, "name"),
                Json.text(item, "member_id"),
                MemberIdentity.strings(item, "client_urls"),
                (long) Fields.decimalOr(item, "leader_priority", 0),
                Json.text(item, "binary_version"),
                Json.text(item, "dc_location"),
                Json.text(item, "deploy_path"));
    }

    /** Returns the names of the started members, in PD's order. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        for (Member member : members) {
            if (!member.name().isEmpty()) {
                names.add(member.name());
            }
        }
        return names;
    }

    /** Returns the leader priority of a member, or 0 if the member is unknown. */
    public long priorityOf(String name) {
        for (Member member : members) {
            if (member.name().equals(name)) {
                return member.leaderPriority();
            }
        }
        return 0;
    }
}
