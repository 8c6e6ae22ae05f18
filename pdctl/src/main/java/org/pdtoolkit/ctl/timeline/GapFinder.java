package org.pdtoolkit.ctl.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.Covered;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.model.ElectionText;
import org.pdtoolkit.ctl.model.MemberRead;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Words;

/**
 * Finds the periods that the members' responses do not cover. Only the PD leader records, so the
 * elections show whose history is missing. Does no I/O.
 *
 * @param reads each member's response
 * @param elections oldest first; empty if unknown
 */
record GapFinder(List<? extends MemberRead<? extends Covered>> reads, List<Election> elections) {
    /** A shorter time without a leader is a normal election, which has its own event. */
    private static final Duration ELECTION_MAX = Duration.ofSeconds(3);

    /** A period that ends this close to the member's current time is still being recorded. */
    private static final long CURRENT_MILLIS = 500;

    private static final String NO_LEADER = "there was no PD leader to record it";
    private static final String SAME_LEADER =
            "no election took place; the leader's clock jumped, or it was paused or not recording";
    private static final String OTHER_CLOCK =
            "the election was shorter than this gap; a clock jumped, or the members' clocks differ";
    private static final String NO_RECORD =
            "no member has a record; there was no PD leader or no store yet, or the history was"
                    + " off or is lost";

    /** Returns the gaps within a period that ends now at the latest, oldest first. */
    List<Gap> find(TimeRange range) {
        List<Gap> lost = new ArrayList<>();
        List<TimeRange> explained = new ArrayList<>();
        for (MemberRead<? extends Covered> read : reads) {
            explained.addAll(periods(read));
            for (HistoryApi.Gap gap : read.ok() ? read.value().gaps() : List.<HistoryApi.Gap>of()) {
                explained.add(period(gap.since(), gap.until()));
                lost.add(reported(read.member(), gap, range));
            }
        }
        lost.removeIf(gap -> gap.period().isEmpty());
        List<Gap> uncovered = new ArrayList<>();
        for (TimeRange part : range.minus(explained)) {
            Instant start = Instant.MIN;
            String leader = null;
            for (Election election : elections) {
                add(uncovered, part.within(new TimeRange(start, election.time())), leader);
                start = election.time();
                leader = election.leader();
            }
            add(uncovered, part.within(new TimeRange(start, Instant.MAX)), leader);
        }
        for (Gap gap : merged(uncovered)) {
            boolean unrecorded = gap.cause() == Gap.Cause.NOT_RECORDED;
            boolean first =
                    hasAllElections()
                            && gap.period().since().isBefore(elections.get(0).time())
                            && gap.period().until().isBefore(range.until());
            if (unrecorded && first) {
                lost.add(new Gap(gap.period(), "", gap.reason(), Gap.Cause.BEFORE_HISTORY));
            } else if (!unrecorded || gap.period().length().compareTo(ELECTION_MAX) > 0) {
                lost.add(gap);
            }
        }
        return merged(lost);
    }

    private boolean hasAllElections() {
        return !elections.isEmpty() && elections.size() < ElectionText.KEPT_MAX;
    }

    private static TimeRange period(long since, long until) {
        return TimeRange.ofMillis(since, Math.min(until, Long.MAX_VALUE - 1) + 1);
    }

    private static List<TimeRange> periods(MemberRead<? extends Covered> read) {
        List<TimeRange> periods = new ArrayList<>();
        for (HistoryApi.Period one :
                read.ok() ? read.value().periods() : List.<HistoryApi.Period>of()) {
            long now = read.value().now();
            TimeRange period = period(one.since(), one.until());
            // The member's clock may be behind the client's.
            boolean current = now > 0 && period.until().toEpochMilli() > now - CURRENT_MILLIS;
            periods.add(current ? new TimeRange(period.since(), Instant.MAX) : period);
        }
        return periods;
    }

    private static Gap reported(String member, HistoryApi.Gap gap, TimeRange range) {
        String cause = gap.cause();
        TimeRange period = period(gap.since(), gap.until()).within(range);
        if (cause.equals("expired")) {
            return new Gap(period, "", "older than the retention period");
        }
        String why =
                switch (cause) {
                    case "queue-full" -> "its disk was too slow";
                    case "disk-full" -> "its disk was full";
                    case "disk-error" -> "a write to its disk failed";
                    case "damaged" -> "a history file is damaged";
                    case "size-limit" -> "its history reached the size limit";
                    default -> cause;
                };
        long count = gap.records();
        String what = count == 0 ? "records" : Words.count(count, "record");
        return new Gap(period, member, member + " lost " + what + " because " + why);
    }

    /**
     * Explains an uncovered period within one leader's term.
     *
     * @param leader {@code null} for the time before the oldest known election
     */
    private void add(List<Gap> gaps, TimeRange period, String leader) {
        if (period.isEmpty()) {
            return;
        }
        if (leader == null) {
            gaps.add(unknownLeader(period, !hasAllElections(), NO_RECORD));
            return;
        }
        MemberRead<? extends Covered> read =
                reads.stream().filter(r -> r.member().equals(leader)).findFirst().orElse(null);
        if (read == null || !read.ok()) {
            String why = read == null ? "is no longer a member" : failure(read);
            gaps.add(new Gap(period, leader, leader + " was the PD leader and " + why));
            return;
        }
        boolean ended = periods(read).stream().anyMatch(p -> p.until().equals(period.since()));
        // Without a quorum, the members that cannot be read may have elected a later leader.
        boolean latest = !period.since().isBefore(elections.getLast().time());
        gaps.add(unknownLeader(period, latest, ended ? afterLeader(period) : NO_RECORD));
    }

    /** Explains a gap that begins where a leader stopped recording. */
    private String afterLeader(TimeRange gap) {
        for (Election election : elections) {
            if (election.time().isAfter(gap.since())
                    && election.time().isBefore(gap.until().plus(ELECTION_MAX))) {
                // A winner that knew the previous leader has timed the outage with its own clock.
                boolean timed = election.detectionMs() > 0;
                Duration outage = Duration.ofMillis(election.totalMillis()).plus(ELECTION_MAX);
                return timed && gap.length().compareTo(outage) > 0 ? OTHER_CLOCK : NO_LEADER;
            }
        }
        boolean resumed =
                reads.stream()
                        .flatMap(read -> periods(read).stream())
                        .anyMatch(period -> period.since().equals(gap.until()));
        return resumed ? SAME_LEADER : NO_LEADER;
    }

    private Gap unknownLeader(TimeRange period, boolean anyMember, String otherwise) {
        List<? extends MemberRead<? extends Covered>> failed =
                reads.stream().filter(r -> !r.ok()).toList();
        if (!anyMember || failed.isEmpty()) {
            return new Gap(period, "", otherwise, Gap.Cause.NOT_RECORDED);
        }
        if (reads.stream().allMatch(MemberRead::unsupported)) {
            return new Gap(period, "", "pd-server keeps no history");
        }
        return new Gap(
                period,
                failed.size() == 1 ? failed.get(0).member() : "",
                "no member that responds has a record; "
                        + failed.stream()
                                .map(read -> read.member() + " " + failure(read))
                                .collect(Collectors.joining("; ")));
    }

    static String failure(MemberRead<?> read) {
        return read.unsupported()
                ? "runs a release that keeps no history"
                : "cannot be read (" + read.failure().getMessage() + ")";
    }

    /** Sorts the gaps, and joins those that touch and have the same reason. */
    private static List<Gap> merged(List<Gap> gaps) {
        List<Gap> sorted = new ArrayList<>(gaps);
        sorted.sort(Comparator.comparing(Gap::reason).thenComparing(gap -> gap.period().since()));
        List<Gap> merged = new ArrayList<>();
        for (Gap gap : sorted) {
            Gap last = merged.isEmpty() ? null : merged.getLast();
            if (last == null
                    || !last.reason().equals(gap.reason())
                    || last.period().until().isBefore(gap.period().since())) {
                merged.add(gap);
            } else if (gap.period().until().isAfter(last.period().until())) {
                TimeRange both = new TimeRange(last.period().since(), gap.period().until());
                merged.set(
                        merged.size() - 1, new Gap(both, gap.member(), gap.reason(), gap.cause()));
            }
        }
        merged.sort(Comparator.comparing(gap -> gap.period().since()));
        return merged;
    }
}
