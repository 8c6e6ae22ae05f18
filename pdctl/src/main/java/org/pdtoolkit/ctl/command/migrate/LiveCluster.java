package org.pdtoolkit.ctl.command.migrate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.Fields;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.Members;
import org.pdtoolkit.ctl.model.SafePoints;
import org.pdtoolkit.ctl.model.ServerProgram;

/** Reads a running cluster of either program, and caches the responses. */
final class LiveCluster {
    private final PdClient client;
    private final Map<String, Object> responses = new HashMap<>();
    private MemberStates states;
    private Object config;
    private ServerProgram program;

    LiveCluster(Invocation call) {
        this(call.client());
    }

    LiveCluster(PdClient client) {
        this.client = client;
    }

    PdClient client() {
        return client;
    }

    /** Returns the cluster id as an unsigned decimal. */
    String id() {
        return Long.toUnsignedString(
                Fields.unsigned(Fields.object(get(Members.PATH), "header"), "cluster_id"));
    }

    boolean isPdNode() {
        return program() == ServerProgram.PD_NODE;
    }

    ServerProgram program() {
        if (program == null) {
            program = ServerProgram.of(client);
        }
        return program;
    }

    /** Returns the version that the cluster announces, or an empty string. */
    String version() {
        return Json.text(find("/pd/api/v1/version"), "version");
    }

    /** Returns the versions of the leader and of all members, which differ during an upgrade. */
    List<String> versions() {
        return Stream.concat(
                        Stream.of(version()),
                        Members.of(get(Members.PATH)).members().stream()
                                .map(Members.Member::version)
                                .filter(version -> !version.isEmpty()))
                .distinct()
                .toList();
    }

    /** Returns the members, sorted by name. */
    List<MemberStates.Member> members() {
        if (states == null) {
            states = MemberStates.read(client.connection());
        }
        return states.members();
    }

    /** Returns the Raft leader, after a linearizable read has shown that it has a quorum. */
    MemberStates.Member confirmedLeader() {
        MemberStates.Member leader = new MemberStates(members()).raftLeader().orElse(null);
        if (leader != null) {
            Endpoint endpoint = leader.endpoints().get(0);
            GrpcCall grpc = new GrpcCall(client.connection());
            String what = "confirm the leader";
            grpc.ask(what, endpoint, "etcdserverpb.KV/Range", new ProtoMessage().with(1, "health"));
            ProtoMessage status =
                    grpc.ask(what, endpoint, "etcdserverpb.Maintenance/Status", new ProtoMessage());
            if (status.number(6) == leader.status().term()) {
                return leader;
            }
        }
        throw noLeader();
    }

    /** Returns the PD leader's configuration. A follower of pd-server returns outdated settings. */
    Object config() {
        if (config == null) {
            String leader = Json.text(Json.field(get("/pd/api/v1/members"), "leader"), "name");
            config =
                    configOf(
                            members().stream()
                                    .filter(member -> member.name().equals(leader))
                                    .findFirst()
                                    .orElseThrow(LiveCluster::noLeader));
        }
        return config;
    }

    private static CtlException noLeader() {
        return new CtlException(
                ExitCode.NO_LEADER,
                "the cluster has no stable leader",
                "check the members with 'pdctl doctor'");
    }

    /** Returns the configuration that one member runs with. */
    Object configOf(MemberStates.Member member) {
        Connection connection = client.connection().withEndpoints(member.endpoints());
        String what = "get the configuration of " + member.label();
        return Json.parse(new PdClient(connection).getLocal(what, "/pd/api/v1/config").body());
    }

    Object get(String path) {
        return responses.computeIfAbsent(
                path, key -> ClusterConfig.parse(client.get("get " + path, path).body()));
    }

    /** Returns {@code null} if the server lacks the endpoint, or no store has joined yet. */
    Object find(String path) {
        try {
            return get(path);
        } catch (CtlException e) {
            if (e.exit() == ExitCode.NOT_FOUND
                    || e.hasStatus(404, 406)
                    || e.is(Reason.NOT_BOOTSTRAPPED)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the list of {@link #find}, or an empty list if there is no response. */
    List<?> list(String path) {
        return Fields.items(find(path));
    }

    /** Returns a flag in the response of {@link #find}, or false if there is no response. */
    boolean flag(String path, String name) {
        return find(path) != null && Fields.flag(find(path), name);
    }

    SafePoints safePoints() {
        return SafePoints.of(get(SafePoints.PATH));
    }

    /** Calls a read-only method of etcd's API that takes no arguments. */
    ProtoMessage etcd(String method) {
        return new GrpcCall(client.connection())
                .askAny("call " + method, "etcdserverpb." + method, new ProtoMessage());
    }

    /** Returns the first thousand etcd keys below a prefix that ends with a slash. */
    List<String> keys(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
        ProtoMessage range =
                new ProtoMessage().with(1, prefix).with(2, end).with(3, 1000).with(8, 1);
        return range(range).messages(2).stream().map(pair -> pair.text(1)).toList();
    }

    /** Calls etcd's Range. */
    ProtoMessage range(ProtoMessage request) {
        return new GrpcCall(client.connection())
                .askAny("list the keys from " + request.text(1), "etcdserverpb.KV/Range", request);
    }
}
