package org.pdtoolkit.ctl.client;

import java.util.ArrayList;
import java.util.List;

/**
 * The member list returned by {@code GET /pd/api/v1/members}.
 *
 * @param clusterId the cluster id as an unsigned decimal
 * @param members the members in PD's order
 * @param leader the name of the PD leader; empty if there is none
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
            String name, String id, List<String> clientUrls, long leaderPriority, String version) {}

    public Members {
        members = List.copyOf(members);
    }

    /** Returns false if the response came from a member that did not know the cluster id yet. */
    public boolean hasClusterId() {
        return !clusterId.isEmpty() && !clusterId.equals("0");
    }

    /** Parses a response of {@link #PATH}. */
    public static Members parse(String body) {
        Object tree = Json.parse(body);
        List<Member> members = new ArrayList<>();
        for (Object item : Json.list(tree, "members")) {
            members.add(member(item));
        }
        return new Members(
                Json.text(Json.field(tree, "header"), "cluster_id"),
                members,
                Json.text(Json.field(tree, "leader"), "name"),
                Json.text(Json.field(tree, "etcd_leader"), "name"));
    }

    private static Member member(Object item) {
        List<String> urls = new ArrayList<>();
        for (Object url : Json.list(item, "client_urls")) {
            urls.add(String.valueOf(url));
        }
        return new Member(
                Json.text(item, "name"),
                Json.text(item, "member_id"),
                List.copyOf(urls),
                priority(Json.text(item, "leader_priority")),
                Json.text(item, "binary_version"));
    }

    private static long priority(String text) {
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            // Treat a malformed priority as 0 instead of failing the command. The priority is only
            // used in a hint to the user.
            return 0;
        }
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
