package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;
import static org.pdtoolkit.api.Route.V2;

import java.util.List;
import java.util.Map;

/** The members of the cluster, its leaders, and their health. */
public final class MemberApi {
    public static final Route<Members> MEMBERS =
            Route.of("GET", V1 + "members").returning(Members.class);
    public static final Route<Member> LEADER =
            Route.of("GET", V1 + "leader").returning(Member.class);
    public static final Route<Object> SET_PRIORITY =
            Route.of("POST", V1 + "members/name/{name}").taking(Priority.class);
    public static final Route<Object> DELETE_BY_NAME =
            Route.of("DELETE", V1 + "members/name/{name}");
    public static final Route<Object> DELETE_BY_ID = Route.of("DELETE", V1 + "members/id/{id}");
    public static final Route<Object> RESIGN = Route.of("POST", V1 + "leader/resign");
    public static final Route<Object> TRANSFER = Route.of("POST", V1 + "leader/transfer/{name}");
    public static final Route<Object> TRANSFER_ALLOCATOR =
            Route.of("POST", V1 + "tso/allocator/transfer/{name}");
    public static final Route<List<MemberHealth>> HEALTH =
            Route.of("GET", V1 + "health").listing(MemberHealth.class);
    public static final Route<List<MemberHealth>> OLD_HEALTH =
            Route.of("GET", "/pd/health").listing(MemberHealth.class);
    public static final Route<Object> PING = Route.of("GET", V1 + "ping");
    public static final Route<Object> OLD_PING = Route.of("GET", "/pd/ping");
    public static final Route<Version> VERSION =
            Route.of("GET", V1 + "version").returning(Version.class);
    public static final Route<BuildStatus> STATUS =
            Route.of("GET", V1 + "status").returning(BuildStatus.class);
    public static final Route<Object> READY = Route.of("GET", V2 + "ready");
    public static final Route<Object> LIVEZ = Route.of("GET", V2 + "livez");
    public static final Route<Object> READYZ = Route.of("GET", V2 + "readyz");
    public static final Route<Object> LIVE_CHECK = Route.of("GET", V2 + "livez/{check}");
    public static final Route<Object> READY_CHECK = Route.of("GET", V2 + "readyz/{check}");

    /** Only pd-server serves this route, and only in microservice mode. */
    public static final Route<Object> SERVICE_MEMBERS =
            Route.of("GET", V2 + "ms/members/{service}");

    private MemberApi() {}

    /**
     * A PD member. Every field is absent for an allocator without a leader.
     *
     * @param name empty if the member has never started
     * @param leaderPriority higher values are preferred as leader
     */
    public record Member(
            @Omitted String name,
            @Omitted @Unsigned long memberId,
            @Omitted List<String> peerUrls,
            @Omitted List<String> clientUrls,
            @Omitted int leaderPriority,
            @Omitted String deployPath,
            @Omitted String binaryVersion,
            @Omitted String gitHash,
            @Omitted String dcLocation) {
        /** Returns a member of which no more is known. */
        public static Member of(String name, String id, List<String> clientUrls) {
            return new Member(
                    name, Long.parseUnsignedLong(id), List.of(), clientUrls, 0, "", "", "", "");
        }

        /** Returns the member id as an unsigned decimal. */
        public String id() {
            return Long.toUnsignedString(memberId);
        }
    }

    /** The id is 0 if the responding member does not know it yet. */
    public record Header(@Omitted @Unsigned long clusterId) {}

    /**
     * The member list. PD omits the members, together with the leader, while it starts.
     *
     * @param leaderLoading whether the PD leader still loads its regions
     * @param tsoAllocatorLeaders the leader of each local TSO allocator, by datacentre
     */
    public record Members(
            Header header,
            @Omitted List<Member> members,
            @Nullable @Named("leader") Member pdLeader,
            @Nullable @Named("etcd_leader") Member raftLeader,
            @Omitted boolean leaderLoading,
            @Omitted Map<String, Member> tsoAllocatorLeaders) {
        public Members {
            if (pdLeader != null && members.isEmpty()) {
                throw InvalidJsonException.missing("members");
            }
        }

        /** Returns a list without leaders and without a cluster id. */
        public static Members of(List<Member> members) {
            return new Members(new Header(0), members, null, null, false, Map.of());
        }

        /** Returns the cluster id as an unsigned decimal. */
        public String clusterId() {
            return Long.toUnsignedString(header.clusterId);
        }

        public boolean hasClusterId() {
            return header.clusterId != 0;
        }

        /** Returns the name of the PD leader; empty if there is none, or it loads its regions. */
        public String leader() {
            return pdLeader == null || leaderLoading ? "" : pdLeader.name;
        }

        /** Returns the name of the Raft leader; empty if there is none. */
        public String etcdLeader() {
            return raftLeader == null ? "" : raftLeader.name;
        }

        /** Returns the names of the started members, in PD's order. */
        public List<String> names() {
            return members.stream().map(Member::name).filter(name -> !name.isEmpty()).toList();
        }

        /** Returns the leader priority of a member, or 0 if the member is unknown. */
        public long priorityOf(String name) {
            return members.stream()
                    .filter(one -> one.name.equals(name))
                    .mapToLong(Member::leaderPriority)
                    .findFirst()
                    .orElse(0);
        }
    }

    /** Whether a member responds to a ping of the member that was asked. */
    public record MemberHealth(
            String name, @Unsigned long memberId, List<String> clientUrls, boolean health) {
        /** Returns the member id as an unsigned decimal. */
        public String id() {
            return Long.toUnsignedString(memberId);
        }
    }

    /** A member's build, and the Unix time of its start. */
    public record BuildStatus(
            String buildTs,
            String version,
            String gitHash,
            long startTimestamp,
            @Added String kernelType) {}

    /** The request that sets a leader priority: a number, of which PD drops the fraction. */
    public record Priority(
            @Doc(type = "integer") @Named("leader-priority") Object leaderPriority) {}

    /** The version that a member announces. Only some releases of pd-server fill in the rest. */
    public record Version(
            String version, @Added String buildTime, @Added String hash, @Added String branch) {}
}
