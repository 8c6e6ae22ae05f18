package org.pdtoolkit.ctl.command.migrate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Route;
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
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.ServerProgram;

/** Reads a running cluster of either program, and caches the responses. */
final class LiveCluster {
    private final PdClient client;
    private final Map<String, String> responses = new HashMap<>();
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
        return get(MemberApi.MEMBERS).clusterId();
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
        return find(MemberApi.VERSION).map(MemberApi.Version::version).orElse("");
    }

    /** Returns the versions of the leader and of all members, which differ during an upgrade. */
    List<String> versions() {
        return Stream.concat(
                        Stream.of(version()),
                        get(MemberApi.MEMBERS).members().stream()
                                .map(MemberApi.Member::binaryVersion)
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
            String leader =
                    Optional.ofNullable(get(MemberApi.MEMBERS).pdLeader())
                            .map(MemberApi.Member::name)
                            .orElse("");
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
        return new PdClient(connection).getLocal(what, ConfigApi.ALL.raw());
    }

    <T> T get(Route<T> route) {
        return Json.read(route, body(route));
    }

    String body(Route<?> route) {
        return responses.computeIfAbsent(
                route.path(), path -> client.call("get " + path, route).body());
    }

    /** Returns the settings of {@link #config} that pdctl interprets. */
    ConfigApi.Config settings() {
        return Json.convert(ConfigApi.Config.class, config());
    }

    /**
     * Like {@link #get}, but returns empty if the server lacks the endpoint, the object or stores.
     */
    <T> Optional<T> find(Route<T> route) {
        return serves(route) ? Optional.ofNullable(get(route)) : Optional.empty();
    }

    boolean serves(Route<?> route) {
        try {
            body(route);
            return true;
        } catch (CtlException e) {
            if (e.exit() == ExitCode.NOT_FOUND
                    || e.hasStatus(404, 406)
                    || e.is(Reason.NOT_BOOTSTRAPPED)) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the list of {@link #find}, or an empty list if there is no response. */
    <T> List<T> list(Route<List<T>> route) {
        return find(route).orElse(List.of());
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
