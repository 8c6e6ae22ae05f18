package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.units.GoDuration;

/** Says which member the leader priorities will make the leader, and by when. */
final class LeaderForecast {
    /** With more than three voters, pd-node confirms its choice after this time. */
    private static final long CONFIRMATION_MILLIS = 5_000;

    private LeaderForecast() {}

    /**
     * Returns the forecast. A failed read is no error, because the caller's write has succeeded.
     */
    static String read(PdClient client) {
        PdClient quiet = client.withoutWaiting();
        return Cancellation.orElse(
                () -> {
                    Members members = quiet.members();
                    ClusterHealth health = ClusterHealth.read(quiet);
                    return describe(
                            members,
                            health,
                            deadline(quiet.preferring(health.endpoints()), health));
                },
                "'pdctl member' shows who leads.");
    }

    private static String deadline(PdClient client, ClusterHealth health) {
        // pd-node shows the interval among its options, and pd-server up to 8.1 in its
        // configuration.
        String interval =
                Cancellation.orElse(
                        () ->
                                client.get("get the settings", AdminApi.OPTIONS)
                                        .leaderPriorityCheckInterval(),
                        "");
        if (interval.matches("\\d{1,12}")) {
            long voters = health.members().stream().filter(member -> !member.learner()).count();
            interval =
                    GoDuration.formatMillis(
                            Long.parseLong(interval) + (voters > 3 ? CONFIRMATION_MILLIS : 0));
        } else if (interval.isEmpty()) {
            interval =
                    Cancellation.orElse(
                            () ->
                                    client.get("get the settings", ConfigApi.ALL)
                                            .leaderPriorityCheckInterval(),
                            "");
        }
        return interval.isEmpty()
                ? "within leader-priority-check-interval (1m by default)"
                : "within " + interval.replaceFirst("m0s$", "m");
    }

    private static String describe(Members members, ClusterHealth health, String deadline) {
        String leader = members.leader();
        if (leader.isEmpty()) {
            return "An election is running; 'pdctl member' shows its result.";
        }
        long current = members.priorityOf(leader);
        long best =
                health.members().stream()
                        .filter(member -> obstacle(health, member).isEmpty())
                        .mapToLong(member -> members.priorityOf(member.name()))
                        .reduce(current, Math::max);
        List<String> next = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (MemberStates.Member member : health.members()) {
            long priority = members.priorityOf(member.name());
            if (priority > best) {
                lines.add(
                        "%s has priority %s, but cannot lead now: %s."
                                .formatted(member.label(), priority, obstacle(health, member)));
            } else if (priority == best && best > current && obstacle(health, member).isEmpty()) {
                next.add(member.name());
            }
        }
        if (next.isEmpty()) {
            lines.add(
                    0,
                    leader
                            + " stays the leader"
                            + (lines.isEmpty()
                                    ? ": no member has a priority above its " + current + "."
                                    : "."));
        } else {
            lines.add(
                    0,
                    "%s (priority %s) will take over from %s (%s) %s."
                            .formatted(String.join(" or ", next), best, leader, current, deadline));
        }
        return String.join(" ", lines);
    }

    private static String obstacle(ClusterHealth health, MemberStates.Member member) {
        if (member.learner()) {
            return "it is a learner";
        }
        return member.problem().isEmpty() && !health.reachesQuorum(member)
                ? "it reaches no quorum of voters"
                : member.problem();
    }
}
