package org.pdtoolkit.ctl.timeline;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.AuditApi.Entry;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.Covered;
import org.pdtoolkit.api.HistoryApi.EventPage;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.model.ElectionText;
import org.pdtoolkit.ctl.model.MemberRead;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;

/**
 * Merges the histories of all members, the elections and the audit log. Needs no quorum.
 *
 * <p>A member may return more events than were requested, as a debug bundle does, so every filter
 * is applied here too. Not thread-safe.
 */
public final class Timeline {
    /** An end for a period that includes the events of a member whose clock is ahead. */
    public static final Instant OPEN_END = Instant.parse("9999-01-01T00:00:00Z");

    private static final int PAGE_EVENTS_MAX = 10_000;
    private static final int AUDIT_FIRST_PAGE = 100;
    private static final int AUDIT_KEPT_MAX = 2_000;
    private static final long CLOCK_OFFSET_MILLIS_MAX = 2_000;

    private final Connection connection;
    private final MemberStates states;
    private final Instant now;

    /** The elections, oldest first; {@code null} until they are needed. */
    private List<Election> elections;

    private CtlException electionsFailure;

    /**
     * The outcome of a query.
     *
     * @param events oldest first
     * @param truncated whether older events were left out because of the limit
     * @param notes remarks that concern no particular period
     * @param supported false if no member that responds keeps a history
     */
    public record Result(
            List<TimelineEvent> events,
            List<Gap> gaps,
            boolean truncated,
            List<String> notes,
            boolean supported) {}

    /** A member's events, oldest first, and its last response for the periods and gaps. */
    private record Pages(List<TimelineEvent> events, EventPage coverage) {}

    private Timeline(Connection connection, Instant now, MemberStates states) {
        this.connection = connection;
        this.states = states;
        this.now = now;
    }

    /**
     * Finds the members.
     *
     * @throws CtlException if no member responds
     */
    public static Timeline open(Connection connection) {
        return new Timeline(connection, connection.now(), MemberStates.read(connection));
    }

    public MemberStates members() {
        return states;
    }

    /** Reads from every member; see {@link MemberRead#all}. */
    public <T> List<MemberRead<T>> readMembers(Function<PdClient, T> read) {
        return MemberRead.all(connection, states, read);
    }

    /** Returns the newest events that match, at most {@code limit}, and the missing periods. */
    public Result read(EventFilter filter, int limit) {
        List<TimelineEvent> events = new ArrayList<>();
        List<MemberRead<Covered>> coverage = new ArrayList<>();
        for (MemberRead<Pages> read : readMembers(client -> pages(client, filter, limit))) {
            coverage.add(checked(read));
            if (coverage.getLast().ok()) {
                // Every member returns the replicated events.
                Set<TimelineEvent> known = new HashSet<>(events);
                read.value().events().stream().filter(e -> !known.contains(e)).forEach(events::add);
            }
        }
        List<Gap> gaps = new ArrayList<>(gaps(filter.period(), coverage));
        List<String> notes = notes(coverage, gaps);
        TimeRange past = past(filter.period());
        boolean anyId = !filter.stores().isEmpty() || !filter.regions().isEmpty();
        if (filter.includesKind("leader") && !anyId && filter.keys() == null) {
            addElections(past, events, gaps);
        }
        if (filter.includesKind("change") && (filter.keys() == null || filter.table() != null)) {
            addChanges(past, events, gaps);
        }
        boolean supported =
                coverage.stream().anyMatch(MemberRead::ok)
                        || coverage.stream().noneMatch(MemberRead::unsupported);
        if (!supported && filter.includesKind("operator") && states.hasQuorum()) {
            events.addAll(OperatorRecords.read(new PdClient(connection)));
        }
        events.removeIf(event -> !filter.matches(event));
        gaps.removeIf(gap -> gap.period().isEmpty());
        gaps.sort(Comparator.comparing(gap -> gap.period().since()));
        return newest(new Result(events, gaps, false, notes, supported), limit);
    }

    /** Sorts the events of a result and applies a limit. */
    static Result newest(Result all, int limit) {
        List<TimelineEvent> events = new ArrayList<>(all.events());
        events.sort(Comparator.comparing(TimelineEvent::time));
        int first = Math.max(0, events.size() - limit);
        return new Result(
                List.copyOf(events.subList(first, events.size())),
                all.gaps(),
                all.truncated() || first > 0,
                all.notes(),
                all.supported());
    }

    /**
     * Returns the periods that the members' responses do not cover, with the reasons.
     *
     * @param reads the response of each member
     */
    public List<Gap> gaps(TimeRange period, List<? extends MemberRead<? extends Covered>> reads) {
        return new GapFinder(reads, elections()).find(past(period));
    }

    /** Returns the time of the latest election, or the epoch if none is known. */
    public Instant lastElection() {
        return elections().isEmpty() ? Instant.EPOCH : elections.getLast().time();
    }

    /** Returns the period, with {@link #OPEN_END} as its end if it is meant to end now. */
    public static TimeRange openEnded(TimeRange period, boolean endsNow) {
        return endsNow ? new TimeRange(period.since(), OPEN_END) : period;
    }

    private TimeRange past(TimeRange period) {
        return period.within(new TimeRange(Instant.EPOCH, now));
    }

    private static Pages pages(PdClient client, EventFilter filter, int limit) {
        List<TimelineEvent> events = new ArrayList<>();
        String after = "";
        while (true) {
            // One event more than the limit shows that the result is truncated.
            int size = Math.min(limit + 1 - events.size(), PAGE_EVENTS_MAX);
            String query = filter.query() + "&replicated=true&order=desc&limit=" + size;
            String cursor =
                    after.isEmpty()
                            ? ""
                            : "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8);
            EventPage page =
                    client.getLocal("get the history", HistoryApi.EVENTS.query(query + cursor));
            for (HistoryApi.Event recorded : page.events()) {
                TimelineEvent event = TimelineEvent.of(page.member(), recorded);
                if (filter.matches(event)) {
                    events.add(event);
                }
            }
            String next = page.next();
            if (next.isEmpty() || next.equals(after) || events.size() > limit) {
                Collections.reverse(events);
                return new Pages(events, page);
            }
            after = next;
        }
    }

    /** Rejects the response of another member, which a proxy or a load balancer may return. */
    private static MemberRead<Covered> checked(MemberRead<Pages> read) {
        if (!read.ok()) {
            return new MemberRead<>(read.member(), null, read.failure());
        }
        String actual = read.value().coverage().member();
        return actual.equals(read.member())
                ? new MemberRead<>(actual, read.value().coverage(), null)
                : new MemberRead<>(
                        read.member(),
                        null,
                        CtlException.cannotConnect(actual + " responds at its address", ""));
    }

    private List<String> notes(List<MemberRead<Covered>> reads, List<Gap> gaps) {
        List<String> notes = new ArrayList<>();
        for (MemberRead<Covered> read : reads) {
            String failure = read.ok() || read.unsupported() ? "" : GapFinder.failure(read);
            if (!failure.isEmpty() && gaps.stream().noneMatch(g -> g.reason().contains(failure))) {
                notes.add(
                        read.member()
                                + " "
                                + failure
                                + "; it did not lead in this period, so only its starts"
                                + " and stops may be missing");
            }
        }
        for (MemberStates.Member member : states.reachable()) {
            Probe probe = member.probe();
            if (probe != null
                    && probe.errorMillis() >= 0
                    && Math.abs(probe.offsetMillis())
                            > probe.errorMillis() + CLOCK_OFFSET_MILLIS_MAX) {
                notes.add(
                        "the clock of %s is %s %s this host's; its events have that clock's times"
                                .formatted(
                                        member.label(),
                                        Times.span(Duration.ofMillis(probe.offsetMillis())),
                                        probe.offsetMillis() > 0 ? "ahead of" : "behind"));
            }
        }
        return notes;
    }

    /** Returns a client that reads from the member that has applied the most entries. */
    private PdClient freshest() {
        List<Endpoint> freshestFirst =
                states.reachable().stream()
                        .sorted(Comparator.comparingLong(m -> -m.status().appliedIndex()))
                        .flatMap(member -> member.endpoints().stream())
                        .toList();
        return new PdClient(
                freshestFirst.isEmpty() ? connection : connection.withEndpoints(freshestFirst));
    }

    private List<Election> elections() {
        if (elections == null) {
            elections = new ArrayList<>();
            try {
                elections.addAll(
                        freshest().getLocal("get the elections", RaftApi.ELECTIONS).reversed());
            } catch (CtlException e) {
                Cancellation.check();
                electionsFailure = e;
            }
        }
        return elections;
    }

    private void addElections(TimeRange period, List<TimelineEvent> events, List<Gap> gaps) {
        // An election precedes the events that its winner recorded in the same millisecond.
        events.addAll(0, elections().stream().map(ElectionEvents::of).toList());
        if (electionsFailure != null) {
            addUnreadable("elections", electionsFailure, period, gaps);
        } else if (elections.size() >= ElectionText.KEPT_MAX) {
            String reason = "only the last " + ElectionText.KEPT_MAX + " elections are kept";
            gaps.add(new Gap(before(elections.get(0).time(), period), "", reason));
        }
    }

    private void addChanges(TimeRange period, List<TimelineEvent> events, List<Gap> gaps) {
        List<Entry> records;
        try {
            records = audit(AUDIT_FIRST_PAGE);
            if (records.size() == AUDIT_FIRST_PAGE && !unread(records, period).isEmpty()) {
                records = audit(AUDIT_KEPT_MAX);
            }
        } catch (CtlException e) {
            Cancellation.check();
            if (e.exit() == ExitCode.PERMISSION) {
                gaps.add(new Gap(period, "", "the audited changes (they need the operator role)"));
            } else {
                addUnreadable("audited changes", e, period, gaps);
            }
            return;
        }
        List<Entry> readable = new ArrayList<>();
        Instant later = now;
        for (Entry record : records) {
            Optional<Instant> time = AuditEvents.time(record);
            if (time.isEmpty()) {
                String reason = "audit record " + record.number() + " is unreadable";
                gaps.add(
                        new Gap(
                                new TimeRange(later.minusMillis(1), later).within(period),
                                "",
                                reason));
                continue;
            }
            later = time.get();
            if (!AuditEvents.isDeniedAuditRead(record)) {
                readable.add(record);
            }
        }
        Collections.reverse(readable);
        IdleRequests idle = new IdleRequests();
        List<TimelineEvent> changes = new ArrayList<>();
        for (Entry record : readable) {
            Instant time = AuditEvents.time(record).orElseThrow();
            if (!idle.isIdle(record, time)) {
                changes.add(AuditEvents.event(record, time));
            }
        }
        // A request precedes its effects in the same millisecond.

        events.addAll(0, changes);
        if (records.size() >= AUDIT_KEPT_MAX) {
            String reason = "only the last 2,000 audited changes are kept";
            gaps.add(new Gap(unread(records, period), "", reason));
        }
    }

    private List<Entry> audit(int limit) {
        Route<?> route = AuditApi.RECORDS.query("serializable=true&limit=" + limit);
        return AuditEvents.entries(freshest().getLocal("get the audit records", route.raw()));
    }

    /** Returns the part of a period that precedes the oldest of the audit records. */
    private static TimeRange unread(List<Entry> records, TimeRange period) {

        return before(AuditEvents.time(records.getLast()).orElse(period.until()), period);
    }

    private static TimeRange before(Instant time, TimeRange period) {
        return period.within(new TimeRange(Instant.EPOCH, time));
    }

    private static void addUnreadable(
            String what, CtlException failure, TimeRange period, List<Gap> gaps) {
        // pd-server lacks the route, and the gap for its whole history says so.
        if (!failure.isMissingRoute()) {
            gaps.add(new Gap(period, "", "the " + what + " (" + failure.getMessage() + ")"));
        }
    }
}
