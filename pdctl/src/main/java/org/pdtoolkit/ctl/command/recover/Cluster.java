package org.pdtoolkit.ctl.command.recover;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Observations.Service;
import org.pdtoolkit.ctl.model.HistoryGroup;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberIdentity.History;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.NoResponse;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;

/** The members of one history, as its newest member list has them. */
record Cluster(HistoryGroup group, List<Node> nodes, Service service) {

    /** Groups the observed members by history. Leaves out the directories of removed members. */
    static List<Cluster> of(Observations seen) {
        List<MemberReport> reports =
                seen.members().stream().filter(o -> !o.removed()).map(Observed::report).toList();
        return HistoryGroup.of(reports).stream().map(group -> of(group, seen)).toList();
    }

    private static Cluster of(HistoryGroup group, Observations seen) {
        return new Cluster(
                group,
                group.members().stream().map(listed -> node(listed, group, seen)).toList(),
                group.reports().stream()
                        .map(report -> observed(report, seen).service())
                        .max(Comparator.naturalOrder())
                        .orElseThrow());
    }

    private static Observed observed(MemberReport report, Observations seen) {
        return seen.members().stream()
                .filter(member -> member.report().equals(report))
                .findFirst()
                .orElseThrow();
    }

    private static Node node(Listed listed, HistoryGroup group, Observations seen) {
        Optional<MemberReport> report = group.reportOf(listed);
        Optional<MemberReport> running = report.filter(MemberReport::running);
        NoResponse silence = silence(listed, seen);
        return new Node(
                listed.id(),
                new Unit(
                        listed.name().isEmpty() ? listed.id() : listed.name(),
                        host(running, Optional.of(listed))),
                running.map(MemberReport::source).orElse(""),
                group.isLearner(listed),
                running.map(r -> group.statusOf(r).role()).orElse(Role.UNREACHABLE),
                running.map(MemberReport::identity)
                        .filter(identity -> hasMoved(identity, listed, group))
                        .map(MemberIdentity::peerUrls)
                        .orElse(List.of()),
                report.filter(r -> !r.blank()).map(r -> observed(r, seen).log()).orElse(null),
                running.isPresent() ? Evidence.RUNNING : silence.evidence(),
                group.storageDamage().containsKey(listed.id()),
                running.map(r -> r.failure() == null ? "" : r.failure().getMessage())
                        .orElse(silence.message()));
    }

    /**
     * Returns whether any running member dials the member elsewhere. One that has missed the update
     * of its peers' URLs cannot catch up, however current the newest list is.
     */
    private static boolean hasMoved(MemberIdentity identity, Listed listed, HistoryGroup group) {
        Stream<Listed> dialled =
                group.reports().stream()
                        .filter(MemberReport::running)
                        .flatMap(report -> report.members().stream())
                        .filter(entry -> entry.id().equals(listed.id()));
        return Stream.concat(Stream.of(listed), dialled)
                .anyMatch(entry -> identity.hasMovedFrom(entry.peerUrls()));
    }

    /** Prefers a peer URL, because a client URL may be a load balancer's. */
    private static String host(Optional<MemberReport> running, Optional<Listed> listed) {
        return Stream.of(
                        running.stream().flatMap(r -> r.identity().peerUrls().stream()),
                        listed.stream().flatMap(member -> member.peerUrls().stream()),
                        running.stream().map(MemberReport::source),
                        listed.stream().flatMap(member -> member.clientUrls().stream()))
                .flatMap(urls -> urls)
                .map(ShellCommands::host)
                .filter(host -> !host.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Returns the weakest evidence that the member is down. */
    private static NoResponse silence(Listed listed, Observations seen) {
        List<String> urls = urlsOf(listed);
        Stream<NoResponse> taken =
                seen.members().stream()
                        .map(other -> other.report().source())
                        .filter(urls::contains)
                        .map(url ->
                                new NoResponse(
                                        url,
                                        Evidence.NOT_RUNNING,
                                        url + " is served by a member with other data",
                                        ""));
        return Stream.concat(taken, seen.silent().stream().filter(s -> urls.contains(s.url())))
                .max(
                        Comparator.comparing(NoResponse::evidence)
                                .thenComparing(s -> listed.addresses().contains(s.url()))
                                .thenComparing(NoResponse::message))
                .orElse(new NoResponse("", Evidence.UNKNOWN, "no client URL is known", ""));
    }

    private static List<String> urlsOf(Listed member) {
        return Stream.concat(
                        member.addresses().stream(),
                        MemberReport.endpoints(member.peerUrls()).stream().map(Endpoint::base))
                .toList();
    }

    /** Returns the unit of the member that made a report. */
    Unit unitOf(MemberReport report) {
        Optional<Listed> listed = group.members().stream().filter(report::isOf).findFirst();
        return new Unit(
                group.nameOf(report),
                host(Optional.of(report).filter(MemberReport::running), listed));
    }

    /** Returns the units of the running members, including those that are no longer listed. */
    List<Unit> running() {
        return group.reports().stream()
                .filter(MemberReport::running)
                .map(this::unitOf)
                .distinct()
                .sorted(Comparator.comparing(Unit::name))
                .toList();
    }

    History history() {
        return group.history();
    }

    boolean hasQuorum() {
        return group.hasQuorum();
    }

    /** Returns false only if the members that respond show that the cluster does not serve. */
    boolean mayServe() {
        return hasQuorum()
                || !group.blank() && !nodes.isEmpty() && intactVoters() >= quorum()
                || nodes.stream()
                        .filter(node -> !node.damaged())
                        .anyMatch(n -> n.role() == Role.UNCONFIRMED || n.role() == Role.UNKNOWN);
    }

    /** Returns whether its members have shown that the cluster was bootstrapped without stores. */
    boolean isNew() {
        return (service == Service.EMPTY || group.isContested()) && !history().isRecovery();
    }

    /** Returns whether this is a new cluster that refuses its clients in favor of an older one. */
    boolean yields() {
        return isNew() && group.isContested();
    }

    /** Returns whether a restore over this cluster loses no stores and no writes. */
    boolean isExpendable() {
        return group.blank() || isNew() || history().isPendingRestore() && !mayServe();
    }

    /**
     * Returns the members that have no leader and respond at no stored client URL, of a server that
     * does not report its configured peer URLs.
     */
    List<String> possiblyMoved() {
        return group.members().stream()
                .filter(member -> !member.clientUrls().isEmpty())
                .filter(member -> group.reportOf(member).filter(r -> isAway(r, member)).isPresent())
                .map(Listed::name)
                .toList();
    }

    private static boolean isAway(MemberReport report, Listed member) {
        return report.status().role() == Role.LEADERLESS
                && report.identity().peerUrls().isEmpty()
                && !member.addresses().contains(report.source());
    }

    /** Returns whether the member has ever run in this cluster while it had a quorum. */
    boolean hasJoined(Node node) {
        return group.members().stream()
                .anyMatch(
                        member -> member.id().equals(node.id()) && !member.clientUrls().isEmpty());
    }

    /** Returns whether a URL is a stored client or peer URL of a member. */
    boolean lists(String url) {
        return group.members().stream().anyMatch(member -> urlsOf(member).contains(url));
    }

    /**
     * Returns whether the other cluster's running members can be stopped in favor of this one. The
     * clusters must share a member or an address, unlike a test copy, and no unit may mean both.
     */
    boolean mayStop(Cluster other) {
        return other.running().isEmpty()
                || !Collections.disjoint(idsAndUrls(), other.idsAndUrls())
                        && Collections.disjoint(running(), other.running());
    }

    private List<String> idsAndUrls() {
        return Stream.of(
                        group.members().stream().map(Listed::id),
                        group.members().stream().flatMap(member -> urlsOf(member).stream()),
                        group.reports().stream().map(MemberReport::source),
                        group.reports().stream().flatMap(r -> r.identity().peerUrls().stream()))
                .flatMap(values -> values)
                .toList();
    }

    /**
     * Returns whether this cluster was recovered from the other, or the other has no data or
     * yields. A restore that has had no leader replaces nothing, and its predecessor wins if that
     * serves.
     */
    boolean replaces(Cluster other) {
        if (group.blank() || other.group.blank()) {
            return !group.blank();
        }
        if (other.yields()) {
            return hasQuorum() && other.startedAfter(this);
        }
        History own = history();
        History old = other.history();
        if (own.isPendingRestore() || old.isPendingRestore()) {
            return !own.isPendingRestore() && hasQuorum() && hasClusterIdOf(other);
        }
        if (!own.isRecovery() || own.id().equals(old.predecessor())) {
            return false;
        }
        if (!old.id().isEmpty() && old.id().equals(own.predecessor())) {
            return true;
        }
        boolean related =
                hasClusterIdOf(other)
                        || !own.predecessor().isEmpty()
                                && own.predecessor().equals(old.predecessor());
        return related && (startedAfter(other) || old.id().isEmpty() && !old.isRecovery());
    }

    boolean hasClusterIdOf(Cluster other) {
        return !group.clusterId().isEmpty() && group.clusterId().equals(other.group.clusterId());
    }

    boolean startedAfter(Cluster other) {
        return history().started() != null
                && other.history().started() != null
                && history().started().isAfter(other.history().started());
    }

    List<Node> voters() {
        return nodes.stream().filter(node -> !node.learner()).toList();
    }

    List<Node> reachable() {
        return nodes.stream().filter(Node::reachable).toList();
    }

    List<Node> unreachable() {
        return nodes.stream().filter(node -> !node.reachable()).toList();
    }

    /** Returns the client URLs at which the members respond. */
    List<String> addresses() {
        return reachable().stream().map(Node::address).distinct().toList();
    }

    int quorum() {
        return voters().size() / 2 + 1;
    }

    /** Returns the number of voters that respond and can take part in a quorum. */
    long intactVoters() {
        return voters().stream().filter(node -> node.reachable() && !node.damaged()).count();
    }

    static String names(List<Node> nodes) {
        return nodes.stream().map(Node::name).collect(Collectors.joining(", "));
    }

    /** Returns the running members that have left the cluster because of damaged storage. */
    List<Node> damaged() {
        return nodes.stream().filter(Node::damaged).toList();
    }

    /** Returns the peer URLs of the members that have started, by name. */
    Map<String, List<String>> peerUrls() {
        Map<String, List<String>> urls = new LinkedHashMap<>();
        group.members().stream()
                .filter(member -> !member.name().isEmpty() && !member.peerUrls().isEmpty())
                .forEach(member -> urls.putIfAbsent(member.name(), member.peerUrls()));
        // The list lacks them if it is read over HTTP, and is outdated if a member has moved.
        group.reports().stream()
                .map(MemberReport::identity)
                .filter(own -> !own.name().isEmpty() && !own.peerUrls().isEmpty())
                .forEach(own -> urls.put(own.name(), own.peerUrls()));
        return urls;
    }
}
