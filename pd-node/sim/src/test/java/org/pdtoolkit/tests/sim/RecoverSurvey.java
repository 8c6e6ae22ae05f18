package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.command.recover.Observations;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Observations.Service;
import org.pdtoolkit.ctl.model.Inspection;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.NoResponse;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/** Collects what {@code pdctl recover} would learn from the addresses of all hosts. */
final class RecoverSurvey {
    private RecoverSurvey() {}

    /** Returns the responses of the hosts and the inspected directories, in random order. */
    static Observations read(World world, Hosts hosts, List<Observed> inspected) {
        List<Observed> members = new ArrayList<>(inspected);
        List<NoResponse> silent = new ArrayList<>();
        for (Node node : hosts.all(any -> true)) {
            String url = SimulationOptions.clientUrlOf(node.address);
            if (hosts.isLost(node)) {
                silent.add(new NoResponse(url, Evidence.UNKNOWN, url + " timed out", ""));
            } else if (!node.isRunning()) {
                silent.add(new NoResponse(url, Evidence.NOT_RUNNING, url + " refused", ""));
            } else if (node.isPaused()) {
                silent.add(new NoResponse(url, Evidence.RUNNING, url + " hangs", ""));
            } else {
                members.add(running(node, url));
            }
        }
        Collections.shuffle(members, new Random(world.random.nextLong()));
        return new Observations(members, silent, Instant.ofEpochMilli(world.wallMillis()));
    }

    private static Observed running(Node node, String url) {
        NodeRuntime runtime = node.runtime();
        Consensus group = runtime.consensus();
        MemberIdentity identity =
                new MemberIdentity(
                        node.name,
                        id(group.memberId()),
                        id(runtime.raftClusterId()),
                        id(node.handler.stamp().pdClusterId()),
                        history(group.history()),
                        node.handler.ownUrls(),
                        runtime.foreignPeers().stream().map(RecoverSurvey::refused).toList(),
                        group.memberState().label(),
                        group.storageDamage().orElse(""),
                        false,
                        Optional.empty(),
                        Map.of());
        long applied = runtime.appliedIndex();
        MemberStates.Status status =
                new MemberStates.Status(
                        role(group),
                        id(group.leaderId()),
                        group.term(),
                        applied,
                        applied,
                        List.of());
        Service service =
                !node.serving()
                        ? Service.NONE
                        : node.driver().bootstrapped() ? Service.SERVING : Service.EMPTY;
        RaftLog.Position last = runtime.lastLogEntry();
        return new Observed(
                new MemberReport(
                        url, identity, status, node.serving(), listed(group.members()), null, null),
                new Observations.Log(last.term(), last.index(), applied),
                service,
                false);
    }

    private static RaftApi.RefusedPeer refused(ForeignPeer peer) {
        return new RaftApi.RefusedPeer(
                id(peer.id()),
                peer.urls(),
                new RaftApi.Lineage(id(peer.stamp().lineage().id()), "", "", Instant.EPOCH),
                peer.reason().describe());
    }

    private static Role role(Consensus group) {
        if (group.members().stream().anyMatch(m -> m.id() == group.memberId() && m.learner())) {
            return Role.LEARNER;
        }
        if (group.leaderId() == 0) {
            return Role.LEADERLESS;
        }
        return group.leaderId() == group.memberId() ? Role.LEADER : Role.FOLLOWER;
    }

    /** Returns what {@code storage inspect} shows of a stopped member, unless it has no data. */
    static Optional<Observed> inspect(Node node, String file) {
        Path directory = node.disk().afterKill().path(node.dataDir().toString());
        StorageChoice choice = node.options.nodeOptions(node).storage();
        try (Storage storage = node.options.provider().open(directory, choice.options());
                OrderedStore.View view = storage.ordered().view()) {
            LogStore log = storage.log();
            return StoredGroup.identity(log)
                    .map(self -> {
                        MemberIdentity identity =
                                new MemberIdentity(
                                        "",
                                        id(self.memberId()),
                                        id(self.clusterId()),
                                        "",
                                        history(StoredGroup.history(view, log, self)),
                                        List.of(),
                                        List.of());
                        return stopped(
                                file,
                                identity,
                                storage,
                                StoredGroup.members(view),
                                StoredGroup.isRemoved(view, directory, self.memberId()));
                    });
        } catch (StorageException damaged) {
            return Optional.empty();
        }
    }

    private static Observed stopped(
            String file,
            MemberIdentity identity,
            Storage storage,
            List<Member> members,
            boolean removed) {
        LogStore log = storage.log();
        long commit = log.hardState().commit();
        MemberStates.Status status =
                new MemberStates.Status(
                        Role.UNREACHABLE, "", 0, commit, storage.ordered().applied().index(), null);
        return new Observed(
                new MemberReport(file, identity, status, false, listed(members), null, null),
                new Observations.Log(log.term(log.lastIndex()), log.lastIndex(), commit),
                Service.NONE,
                removed);
    }

    private static List<MemberReport.Listed> listed(List<Member> members) {
        return members.stream()
                .map(m ->
                        new MemberReport.Listed(
                                id(m.id()), m.name(), m.peerUrls(), m.clientUrls(), m.learner()))
                .toList();
    }

    /** Passes the history through the fields of the identity route. */
    private static MemberIdentity.History history(History history) {
        Map<String, Object> fields = new LinkedHashMap<>();
        HistoryFormat.fields(history)
                .forEach(field -> fields.put(field.getKey(), field.getValue()));
        return MemberIdentity.History.of(ApiJson.convert(Inspection.History.class, fields));
    }

    private static String id(long id) {
        return id == 0 ? "" : Long.toUnsignedString(id);
    }
}
