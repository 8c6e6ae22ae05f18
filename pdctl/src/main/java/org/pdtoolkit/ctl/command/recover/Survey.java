package org.pdtoolkit.ctl.command.recover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.command.recover.Observations.Log;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Observations.Service;
import org.pdtoolkit.ctl.model.Discovery;
import org.pdtoolkit.ctl.model.HistoryGroup;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.model.NoResponse;
import org.pdtoolkit.ctl.model.ServerProgram;

/** Sends the requests of {@code recover}, and collects the observations for {@link Verdict}. */
final class Survey {
    private static final String RAFT_STATE = "pd_server_etcd_state";

    private final Connection connection;
    private final Connection quick;
    private final List<String> failures = new ArrayList<>();

    /** By the client URL of each member. */
    private final Map<String, Service> services = new HashMap<>();

    private final Map<String, RegionSteps> regions = new HashMap<>();

    Survey(Connection connection) {
        this.connection = connection;
        quick = Discovery.quick(connection);
    }

    Observations read(RecoverOptions options, List<Observed> inspected) {
        List<String> stored =
                inspected.stream()
                        .flatMap(directory -> directory.report().members().stream())
                        .flatMap(member -> member.addresses().stream())
                        .toList();
        Discovery found = Discovery.read(connection, stored);
        List<HistoryGroup> groups = HistoryGroup.of(found.reports());
        groups.stream().filter(HistoryGroup::hasQuorum).forEach(this::readRegions);
        List<Observed> members = new ArrayList<>(ParallelReads.map(found.reports(), this::observe));
        List<NoResponse> silent = new ArrayList<>(found.silent());
        silent.addAll(openPeerPorts(members, inspected, options));
        groups.forEach(group -> silent.addAll(seenByMembers(group, found.silent())));
        members.addAll(inspected);
        // After Ctrl-C, the aborted requests would look like unreachable members.
        Cancellation.check();
        return new Observations(members, silent, Instant.now());
    }

    /** Returns the regions of the cluster that responds at the addresses, if it has stores. */
    Optional<RegionSteps> regions(List<String> addresses) {
        return addresses.stream().filter(regions::containsKey).map(regions::get).findFirst();
    }

    /** Returns the client URLs of the members that run each program. */
    Map<ServerProgram, List<String>> programs(Observations seen) {
        Map<ServerProgram, List<String>> programs = new TreeMap<>();
        for (Observed member : seen.members()) {
            MemberReport report = member.report();
            try {
                // Only pd-node has histories, and only its directories can be inspected.
                boolean known =
                        !report.running() || !report.identity().history().origin().isEmpty();
                ServerProgram program =
                        known ? ServerProgram.PD_NODE : ServerProgram.of(clientOf(report));
                programs.computeIfAbsent(program, first -> new ArrayList<>()).add(report.source());
            } catch (CtlException e) {
                // The member's program stays unknown.
                Cancellation.check();
            }
        }
        return programs;
    }

    /** Adds the state of dr-auto-sync in the cluster that the plan works on. */
    void addSites(Plan plan, Observations seen) {
        List<MemberReport> members =
                seen.members().stream()
                        .map(Observed::report)
                        .filter(report -> plan.addresses().contains(report.source()))
                        .toList();
        if (members.isEmpty()) {
            return;
        }
        MemberIdentity identity = members.get(0).identity();
        Optional<RegionSteps> served = regions(plan.addresses());
        try {
            if (served.isPresent()) {
                // pd-server does not say whether it was forced.
                boolean recovered = identity.history().isRecovery() || plan.isPdServer();
                SiteSteps.addTo(
                        plan,
                        new PdClient(
                                connection.withEndpoints(MemberReport.endpoints(plan.addresses()))),
                        served.get(),
                        recovered);
            } else {
                SiteSteps.addStored(
                        plan, members.stream().map(this::clientOf).toList(), identity.clusterId());
            }
        } catch (CtlException e) {
            Cancellation.check();
            plan.warn("The replication mode was not checked: " + e.getMessage());
        }
    }

    /** Returns why requests to a PD leader failed. */
    List<String> failures() {
        return failures;
    }

    private void readRegions(HistoryGroup group) {
        List<String> urls = group.reports().stream().map(MemberReport::source).toList();
        PdClient client = new PdClient(connection.withEndpoints(MemberReport.endpoints(urls)));
        try {
            RegionSteps steps = RegionSteps.read(client);
            urls.forEach(url -> regions.put(url, steps));
            urls.forEach(url -> services.put(url, Service.SERVING));
        } catch (CtlException e) {
            Cancellation.check();
            if (e.exit() == ExitCode.PERMISSION) {
                throw e;
            }
            if (e.is(Reason.NOT_BOOTSTRAPPED) && neverBootstrapped(client)) {
                urls.forEach(url -> services.put(url, Service.EMPTY));
            } else {
                failures.add(e.getMessage());
            }
        }
    }

    /** A leader of pd-server also responds "not bootstrapped" while it loads its stores. */
    private static boolean neverBootstrapped(PdClient client) {
        try {
            ClusterApi.ClusterStatus status =
                    client.get("get the cluster status", ClusterApi.STATUS);
            return status.raftBootstrapTime().startsWith("0001-") && !status.isInitialized();
        } catch (CtlException e) {
            Cancellation.check();
            return false;
        }
    }

    private PdClient clientOf(MemberReport report) {
        return new PdClient(quick.withEndpoints(Endpoint.parseList(report.source())));
    }

    private Observed observe(MemberReport report) {
        Service service = services.getOrDefault(report.source(), Service.NONE);
        return new Observed(report, log(report), service, false);
    }

    private Log log(MemberReport report) {
        long commit = report.status().commitIndex();
        try {
            Metrics metrics = Metrics.read(clientOf(report));
            return new Log(
                    (long) Math.max(0, metrics.sum(RAFT_STATE, "\"lastLogTerm\"")),
                    (long) Math.max(0, metrics.sum(RAFT_STATE, "\"lastLogIndex\"")),
                    commit);
        } catch (CtlException e) {
            Cancellation.check();
            return new Log(0, 0, commit);
        }
    }

    /** Finds members that run although their client URLs do not respond or were not given. */
    private List<NoResponse> openPeerPorts(
            List<Observed> running, List<Observed> inspected, RecoverOptions options) {
        List<String> urls = new ArrayList<>();
        options.initialCluster().values().forEach(urls::addAll);
        List<Listed> listed =
                Stream.concat(running.stream(), inspected.stream())
                        .flatMap(member -> member.report().members().stream())
                        .toList();
        listed.forEach(member -> urls.addAll(member.peerUrls()));
        for (Observed member : running) {
            MemberReport report = member.report();
            urls.removeAll(report.identity().peerUrls());
            if (report.identity().peerUrls().isEmpty()) {
                listed.stream().filter(report::isOf).forEach(m -> urls.removeAll(m.peerUrls()));
            }
        }
        List<Endpoint> ports = MemberReport.endpoints(urls.stream().distinct().toList());
        return ParallelReads.map(ports, port -> NoResponse.ofPeerPort(port, quick)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** Asks the group about members that may only be cut off from this machine. */
    private List<NoResponse> seenByMembers(HistoryGroup group, List<NoResponse> silent) {
        List<String> doubtful =
                silent.stream()
                        .filter(silence -> silence.evidence() == NoResponse.Evidence.UNKNOWN)
                        .map(NoResponse::url)
                        .toList();
        if (doubtful.isEmpty()) {
            return List.of();
        }
        List<NoResponse> alive = new ArrayList<>();
        try {
            for (MemberHealth entry :
                    clientOf(group.reports().get(0))
                            .getLocal("get the members", MemberApi.HEALTH)) {
                for (String url : entry.clientUrls()) {
                    if (doubtful.contains(url) && entry.health()) {
                        String message = url + " responds to another member, but not to pdctl";
                        alive.add(new NoResponse(url, NoResponse.Evidence.RUNNING, message, ""));
                    }
                }
            }
        } catch (CtlException e) {
            // The addresses stay unverified, which already requires --lost.
            Cancellation.check();
        }
        return alive;
    }
}
