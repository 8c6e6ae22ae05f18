package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.text.Words;

/** Compares the clocks of the members, of this machine and of the TSO. */
final class ClockChecks {
    private static final String CLOCK = "clock";
    private static final String TIMESTAMPS = "timestamps";

    /** The largest difference that passes, beyond the error of the measurement. */
    static final long SKEW_MILLIS_MAX = 1_000;

    /** Beyond this gap, the TSO no longer trusts the wall clock and hardly catches up. */
    static final long TSO_GAP_MILLIS_MAX = 5_000;

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;
    private boolean clocksAgree;

    ClockChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        report.attempt(CLOCK, this::clocks);
        // The gap of the TSO means nothing while it is unclear which clock is right.
        if (clocksAgree) {
            report.attempt(TIMESTAMPS, this::timestamps);
        } else {
            report.blockedBy(CLOCK, List.of(TIMESTAMPS));
        }
    }

    private void clocks() {
        List<Member> timed =
                cluster.states().reachable().stream()
                        .filter(member -> member.probe().errorMillis() >= 0)
                        .sorted(Comparator.comparingLong(member -> member.probe().offsetMillis()))
                        .toList();
        if (timed.isEmpty()) {
            report.warning(
                    CLOCK,
                    "not checked: no member returned its time",
                    "compare the output of 'date' on the members' hosts");
            return;
        }
        Probe local = new Probe(0, 0, null);
        if (timed.stream()
                .anyMatch(a -> timed.stream().anyMatch(b -> differ(a.probe(), b.probe())))) {
            disagree(timed, local);
        } else if (timed.stream().allMatch(member -> differ(member.probe(), local))) {
            long offset = timed.get(timed.size() / 2).probe().offsetMillis();
            report.warning(
                    CLOCK,
                    "the members' clocks agree, but are " + offset(offset) + " this machine's",
                    "find out which side is right, and set up NTP on the other");
        } else {
            clocksAgree = true;
            report.ok(CLOCK, "the clocks of the members and this machine agree");
        }
    }

    /** Names the members that differ from the median of all clocks, including the local one. */
    private void disagree(List<Member> timed, Probe local) {
        List<Probe> all = new ArrayList<>(timed.stream().map(Member::probe).toList());
        if (all.size() % 2 == 0) {
            all.add(local);
        }
        all.sort(Comparator.comparingLong(Probe::offsetMillis));
        Probe median = all.get(all.size() / 2);
        List<Member> off = timed.stream().filter(member -> differ(member.probe(), median)).toList();
        List<Member> wrong = off.isEmpty() ? List.of(timed.get(0), timed.getLast()) : off;
        String finding =
                wrong.stream()
                        .map(member ->
                                "the clock of "
                                        + member.name()
                                        + " is "
                                        + offset(
                                                member.probe().offsetMillis()
                                                        - median.offsetMillis())
                                        + " the others")
                        .collect(Collectors.joining("; "));
        List<String> steps =
                wrong.stream()
                        .flatMap(
                                member -> Commands.onHost(member, "sudo chronyc makestep").stream())
                        .toList();
        report.add(
                CLOCK,
                CheckReport.Verdict.FAILED,
                finding,
                "repair NTP on "
                        + MemberStates.names(wrong)
                        + " and correct the clock; with chrony",
                steps);
    }

    private static boolean differ(Probe a, Probe b) {
        return Math.abs(a.offsetMillis() - b.offsetMillis())
                > SKEW_MILLIS_MAX + a.errorMillis() + b.errorMillis();
    }

    private static String offset(double millis) {
        return Words.seconds(millis) + (millis > 0 ? " ahead of" : " behind");
    }

    private void timestamps() {
        Member leader = cluster.leader().orElse(null);
        Metrics known = cluster.metrics().get(leader);
        if (known == null || known.sum("pd_cluster_tso", "") < 0) {
            return;
        }
        long before = cluster.connection().now().toEpochMilli();
        double tso = Metrics.read(cluster.clientOf(leader)).sum("pd_cluster_tso", "type=\"tso\"");
        long halfTrip = (cluster.connection().now().toEpochMilli() - before) / 2;
        double gap = tso - (before + halfTrip + leader.probe().offsetMillis());
        if (tso <= 0) {
            report.warning(TIMESTAMPS, "not checked: the leader has changed", "run doctor again");
        } else if (Math.abs(gap) <= TSO_GAP_MILLIS_MAX + halfTrip + leader.probe().errorMillis()) {
            report.ok(TIMESTAMPS, "timestamps follow the clock");
        } else if (gap > 0) {
            report.ok(
                    TIMESTAMPS,
                    "timestamps are "
                            + offset(gap)
                            + " the clock, as after a restore; the clock catches up by itself");
        } else {
            report.warning(
                    TIMESTAMPS,
                    "timestamps are "
                            + offset(gap)
                            + " the clock, so reads and GC by wall time are off",
                    "if the clock is right, advance the timestamps; this cannot be undone",
                    commands.pdctl("maintenance advance-tso"));
        }
    }
}
