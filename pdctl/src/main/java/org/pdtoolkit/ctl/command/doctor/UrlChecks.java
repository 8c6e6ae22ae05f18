package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.FailingCalls;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.PeerLinks;

/**
 * Checks that the URLs in the member list are those that the members are configured with. A wrong
 * client URL makes the cluster unreachable for some clients only, and a wrong peer URL cuts a
 * member off although it runs.
 */
final class UrlChecks {
    static final String CHECK = "urls";

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;
    private final List<String> wrong = new ArrayList<>();

    UrlChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        peerUrls();
        cluster.askEach(client ->
                        client.getIfServed("get the failing calls", RaftApi.IDENTITY)
                                .map(RaftApi.Identity::failingCalls)
                                .orElse(List.of()))
                .forEach(this::failingCalls);
        if (cluster.hasLeader()) {
            clientUrls();
        }
    }

    /** Needs no quorum, and finds a moved member also if only its peers hear from it. */
    private void peerUrls() {
        List<Peers> views = new ArrayList<>();
        for (ClusterView.Reply<Optional<Peers>> reply : cluster.askEach(PeerLinks::of).values()) {
            if (reply.failure() == null) {
                reply.value().ifPresent(views::add);
            } else if (cluster.hasLeader()) {
                report.notChecked(CHECK, reply.failure());
            }
        }
        Map<String, RaftApi.PeerLink> moved = new TreeMap<>();
        for (Peers view : views) {
            view.members().stream()
                    .filter(peer -> !peer.announcedPeerUrls().isEmpty())
                    .filter(peer -> !peer.isStoredAs(peer.announcedPeerUrls()))
                    .forEach(peer -> moved.putIfAbsent(peer.label(), peer));
        }
        for (RaftApi.PeerLink peer : moved.values()) {
            String configured = String.join(",", peer.announcedPeerUrls());
            boolean single = moved.size() == 1 && cluster.hasLeader() && !peer.name().isEmpty();
            report.warning(
                    CHECK,
                    "%s is configured with the peer URLs %s, but the members dial it at %s"
                            .formatted(peer.label(), configured, String.join(",", peer.peerUrls())),
                    "correct its advertise-peer-urls, or, if it has moved, store the new URLs"
                            + (single
                                    ? ""
                                    : "; pass the current client URLs of all members with -u"),
                    single
                            ? commands.pdctl("member update --peer-urls", configured, peer.name())
                            : commands.pdctl("member update --all"));
        }
    }

    private void failingCalls(
            MemberStates.Member caller, ClusterView.Reply<List<FailingCalls>> reply) {
        if (reply.failure() != null) {
            if (cluster.hasLeader()) {
                report.notChecked(CHECK, reply.failure());
            }
            return;
        }
        for (FailingCalls failing : reply.value()) {
            report.warning(
                    CHECK,
                    "the calls of %s to %s have failed for %d s (%s): %s"
                            .formatted(
                                    caller.label(),
                                    failing.name(),
                                    failing.seconds(),
                                    String.join(", ", failing.calls()),
                                    failing.error()),
                    "make one of the advertise-client-urls of "
                            + failing.name()
                            + " reachable from "
                            + caller.label()
                            + "; check the firewall, DNS and the certificates");
        }
    }

    private void clientUrls() {
        cluster.askEach(client -> client.getLocal("get the configuration", ConfigApi.ALL))
                .forEach(this::checkMember);
        List<String> local = new ArrayList<>();
        int started = 0;
        for (MemberStates.Member member : cluster.states().members()) {
            if (!member.clientUrls().isEmpty()) {
                started++;
                if (member.clientUrls().stream().allMatch(UrlChecks::isLocal)) {
                    local.add(member.name());
                }
            }
        }
        // Loopback URLs are fine if all members use them, as in a test cluster.
        if (!local.isEmpty() && local.size() < started) {
            wrong.add(
                    String.join(", ", local)
                            + " advertises only loopback or wildcard URLs, which other machines"
                            + " cannot use");
        }
        if (!wrong.isEmpty()) {
            report.warning(
                    CHECK,
                    String.join("; ", wrong),
                    "correct advertise-client-urls on the affected member and restart it");
        } else if (!cluster.states().reachable().isEmpty()) {
            report.okIfSilent(CHECK, "the members' client URLs match the member list");
        }
    }

    /** Compares a member list entry with the configuration of the server at its URL. */
    private void checkMember(
            MemberStates.Member member, ClusterView.Reply<ConfigApi.Config> reply) {
        if (reply.failure() != null) {
            report.notChecked(CHECK, reply.failure());
            return;
        }
        ConfigApi.Config config = reply.value();
        String name = config.name();
        String advertised = config.advertiseClientUrls();
        String listed = String.join(",", member.clientUrls());
        if (!name.isEmpty() && !name.equals(member.name())) {
            wrong.add(name + " responds at " + listed + ", the address of " + member.name());
        } else if (!advertised.isEmpty() && !same(advertised, listed)) {
            wrong.add(name + " advertises " + advertised + ", but the member list says " + listed);
        }
    }

    private static boolean same(String urls, String others) {
        return new TreeSet<>(List.of(urls.split(",")))
                .equals(new TreeSet<>(List.of(others.split(","))));
    }

    private static boolean isLocal(String url) {
        return url.matches(
                "https?://(127\\.[0-9.]+|localhost|\\[::1]|0\\.0\\.0\\.0|\\[::])(:\\d+)?/?");
    }
}
