package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.model.MemberIdentity.History;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.MemberStates.Role;

/**
 * The reports of the members that hold one history. Does no I/O.
 *
 * <p>Members with a history id are grouped by it. Any other member, such as pd-server, joins a
 * group that lists it, has no other Raft or PD cluster id, and can have such a member.
 */
public record HistoryGroup(List<MemberReport> reports) {
    /** Puts the reports that can define a group first, and does not depend on the input order. */
    private static final Comparator<MemberReport> ORDER =
            Comparator.comparing((MemberReport r) -> r.identity().history().id().isEmpty())
                    .thenComparing(r -> r.members().isEmpty())
                    .thenComparing(MemberReport::blank)
                    .thenComparing(r -> !hasCurrentList(r))
                    .thenComparing(r -> -r.status().appliedIndex())
                    .thenComparing(MemberReport::source);

    /** Groups the reports. The result is the same for every order of the input. */
    public static List<HistoryGroup> of(List<MemberReport> all) {
        List<List<MemberReport>> groups = new ArrayList<>();
        for (MemberReport report : all.stream().sorted(ORDER).toList()) {
            groups.stream()
                    .filter(group -> new HistoryGroup(group).accepts(report))
                    .findFirst()
                    .ifPresentOrElse(
                            group -> group.add(report),
                            () -> groups.add(new ArrayList<>(List.of(report))));
        }
        return groups.stream().map(group -> new HistoryGroup(List.copyOf(group))).toList();
    }

    private static boolean hasCurrentList(MemberReport report) {
        return report.linearizable() || report.status().role() == Role.LEADER;
    }

    private boolean accepts(MemberReport report) {
        History other = report.identity().history();
        if (!other.id().isEmpty()) {
            return other.id().equals(history().id());
        }
        if (reports.stream().anyMatch(r -> r.identity().conflictsWith(report.identity()))) {
            return false;
        }
        Optional<Listed> entry = members().stream().filter(report::isOf).findFirst();
        // A member that has published its client URLs had a history, and has lost that data.
        boolean joining = entry.filter(m -> m.learner() || m.clientUrls().isEmpty()).isPresent();
        if (report.blank() && !blank()) {
            return joining;
        }
        if (other.isRecovery()) {
            // Only a refusal shows that members were restored from different files.
            return entry.isPresent()
                    && (joining || history().id().isEmpty())
                    && other.origin().equals(history().origin())
                    && other.predecessor().equals(history().predecessor())
                    && reports.stream().noneMatch(r -> report.identity().hasRefused(r.identity()));
        }
        String id = report.identity().memberId();
        if (id.isEmpty()) {
            return entry.isPresent() || report.members().stream().anyMatch(members()::contains);
        }
        // Only an upgraded history has members that store none. Others just failed to report it.
        boolean outdated =
                !List.of("", "upgrade").contains(history().origin())
                        && !report.blank()
                        && reports.stream().noneMatch(r -> r.status().agreesWith(report.status()));
        // force-new-cluster keeps all ids. Only the survivor's member list shows the difference.
        boolean forced =
                hasCurrentList(report)
                        && !report.members().isEmpty()
                        && report.members().stream().noneMatch(reports.get(0)::isOf)
                        && !reports.get(0).identity().memberId().isEmpty();
        return entry.isPresent() && !outdated && !forced;
    }

    public History history() {
        return reports.get(0).identity().history();
    }

    /** Returns PD's cluster id, or an empty string if no member knows it. */
    public String clusterId() {
        return first(MemberIdentity::clusterId);
    }

    public String raftClusterId() {
        return first(MemberIdentity::raftClusterId);
    }

    private String first(Function<MemberIdentity, String> field) {
        return reports.stream()
                .map(report -> field.apply(report.identity()))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Returns whether no member of the group has data. */
    public boolean blank() {
        return reports.stream().allMatch(MemberReport::blank);
    }

    /** Returns the member list of the member that has applied the most entries, sorted by name. */
    public List<Listed> members() {
        return reports.stream()
                .filter(report -> !report.members().isEmpty())
                .max(
                        Comparator.comparing((MemberReport r) -> !r.blank())
                                .thenComparingLong(r -> r.status().appliedIndex()))
                .map(MemberReport::members)
                .orElse(List.of())
                .stream()
                .sorted(Comparator.comparing(Listed::name).thenComparing(Listed::id))
                .toList();
    }

    /** Returns a member's report, preferably from a running member at its stored client URL. */
    public Optional<MemberReport> reportOf(Listed member) {
        return reports.stream()
                .filter(report -> report.isOf(member))
                .max(
                        Comparator.comparing(MemberReport::running)
                                .thenComparing(r -> member.addresses().contains(r.source())));
    }

    /** Returns whether a majority of the voters names one leader, or a read has succeeded. */
    public boolean hasQuorum() {
        if (reports.stream().anyMatch(MemberReport::linearizable)) {
            return true;
        }
        List<Listed> voters = members().stream().filter(member -> !isLearner(member)).toList();
        return voters.stream()
                .flatMap(member -> reportOf(member).stream())
                .map(MemberReport::status)
                .filter(MemberStates.Status::namesLeader)
                .collect(
                        Collectors.groupingBy(MemberStates.Status::leaderId, Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> 2 * count > voters.size());
    }

    /** Returns whether the list, or the member itself, reports a learner. */
    public boolean isLearner(Listed member) {
        return member.learner()
                || reportOf(member).filter(r -> r.status().role() == Role.LEARNER).isPresent();
    }

    /** Returns a member's status, in which a leader without a quorum is unconfirmed. */
    public MemberStates.Status statusOf(MemberReport report) {
        return hasQuorum() ? report.status() : report.status().unconfirmed();
    }

    /** Returns the name of the member that made a report, or else the report's source. */
    public String nameOf(MemberReport report) {
        if (!report.identity().name().isEmpty()) {
            return report.identity().name();
        }
        return members().stream()
                .filter(member -> report.isOf(member) && !member.name().isEmpty())
                .map(Listed::name)
                .findFirst()
                .orElse(report.source());
    }

    /** Returns the group's name in messages, such as "history 17". */
    public String label() {
        if (blank()) {
            return "a cluster without data";
        }
        if (!history().id().isEmpty()) {
            return "history " + history().id();
        }
        if (history().isRecovery()) {
            return "a history that has not begun (" + history().origin() + ")";
        }
        return raftClusterId().isEmpty()
                ? "the cluster at " + reports.get(0).source()
                : "Raft cluster " + raftClusterId();
    }

    /** Returns the members that were found, such as "pd1 at http://10.0.1.11:2379". */
    public String found() {
        return reports.stream()
                .map(r -> nameOf(r) + (r.running() ? " at " : " in ") + r.source())
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Returns whether all members that respond refuse clients in favor of an older cluster. */
    public boolean isContested() {
        return reports.stream().allMatch(report -> report.identity().isContested());
    }

    /** Returns one sentence for each peer that a member of the group has refused. */
    public List<String> refusals() {
        return reports.stream()
                .flatMap(report ->
                        report.identity().refusedPeers().stream()
                                .map(peer ->
                                        nameOf(report)
                                                + " has refused the peer "
                                                + peer.label()
                                                + ": "
                                                + peer.reason()))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the load of the Raft leader's regions, unless it has ended. */
    public Optional<MemberIdentity.RegionLoad> leaderLoad() {
        return reports.stream()
                .filter(report -> statusOf(report).role() == Role.LEADER)
                .max(Comparator.comparingLong(report -> report.status().term()))
                .flatMap(report -> report.identity().load());
    }

    /** Returns {@link MemberIdentity#newVoters} of all members; only the older ones know them. */
    public Map<String, Long> newVoters() {
        Map<String, Long> millis = new TreeMap<>();
        reports.forEach(report ->
                report.identity()
                        .newVoters()
                        .forEach((id, left) -> millis.merge(id, left, Math::max)));
        return millis;
    }

    /** Returns the damage that has made running members leave the cluster, by member id. */
    public Map<String, String> storageDamage() {
        Map<String, String> damage = new TreeMap<>();
        for (MemberReport report : reports()) {
            if (!report.identity().storageDamage().isEmpty()) {
                damage.put(report.identity().memberId(), report.identity().storageDamage());
            }
        }
        return damage;
    }

    /** Returns the members whose memory may hold the only copy of their data, sorted by name. */
    public List<OnlyCopy> onlyCopies() {
        if (hasQuorum()) {
            return List.of();
        }
        // A member may respond at several addresses.
        Map<String, OnlyCopy> copies = new TreeMap<>();
        for (MemberReport report : reports) {
            String damage = report.identity().storageDamage();
            if (!damage.isEmpty() && !report.blank()) {
                // A member that rejects the status call reports only its commit index.
                long applied = report.status().appliedIndex();
                long index = applied > 0 ? applied : report.status().commitIndex();
                String source =
                        members().stream()
                                .filter(report::isOf)
                                .findFirst()
                                .flatMap(this::reportOf)
                                .orElse(report)
                                .source();
                copies.putIfAbsent(
                        nameOf(report),
                        new OnlyCopy(
                                nameOf(report),
                                source,
                                index,
                                damage,
                                report.identity().encrypted()));
            }
        }
        return List.copyOf(copies.values());
    }
}
