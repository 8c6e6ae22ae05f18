package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.RecordView;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.render.WordWrap;

/** {@code explain leader}: who leads, why, and what will change. */
public record LeaderExplanation(
        String raftLeader,
        @Doc("empty if there is none") String pdLeader,
        long term,
        @Doc("the leader of each timestamp allocator, by its name") Map<String, String> allocators,
        List<String> why,
        @Doc("the sentences that explain the election of each datacentre's allocator")
                Map<String, List<String>> allocatorWhy,
        List<String> next,
        @Doc("what each member waits for, if there is no PD leader") Map<String, String> waiting,
        @Doc(value = "an item of 'member history'", type = "object, null") Election election)
        implements TableView, RecordView {
    private static final String TERM = "--term";
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 250;

    public static CommandNode node() {
        return CommandNode.command(
                        "leader",
                        "Shows who leads, why that member, and what will change.",
                        LeaderExplanation::run)
                .collectedWithoutLeader()
                .schema(LeaderExplanation.class)
                .option(TERM, "N", "explain the election of an earlier Raft term", List.of("2"))
                .about(
                        "Names the leaders of Raft, of PD and of each timestamp allocator, and says"
                                + " how each was elected. Draws the Raft election with each"
                                + " pre-vote and vote. Without a leader, says what each member is"
                                + " waiting for. pd-server records no elections.")
                .example("pdctl explain leader", "pdctl explain leader --term 4");
    }

    private static void run(Invocation call) {
        String wanted =
                call.option(TERM) == null
                        ? null
                        : Ids.decimal(call.option(TERM), "term", "pdctl explain leader --term 4");
        Connection connection = call.settings().connection();
        // With a majority, an election takes only a moment, and its result is what the user wants.
        Reading result =
                Poller.until(
                        call.failFastClient(),
                        connection.isOffline() ? Duration.ZERO : ELECTION_WAIT,
                        POLL_MILLIS,
                        () -> read(connection, wanted),
                        found -> !found.settling());
        call.show(result.explanation);
        if (result.explanation.pdLeader.isEmpty() && !result.settling()) {
            call.note("start the missing members; if they are lost, run 'pdctl recover'");
        }
    }

    /** An explanation, and whether an election is about to change it. */
    private record Reading(LeaderExplanation explanation, boolean settling) {}

    private static Reading read(Connection connection, String wanted) {
        MemberStates states = MemberStates.read(connection);
        List<Member> members = states.withRaftStates(connection);
        Member leader =
                members.stream()
                        .filter(member -> member.roleName().equals("leader"))
                        .max(Comparator.comparing(Member::term))
                        .orElse(null);
        PdClient client = new PdClient(connection.withEndpoints(states.endpoints()));
        boolean serves =
                leader != null && (leader.raft() == null || leader.raft().succession() != null);
        Members list = serves ? Cancellation.orElse(client::members, null) : null;
        String pdLeader = list == null ? "" : list.leader();
        Map<String, String> local = new TreeMap<>();
        if (list != null) {
            list.tsoAllocatorLeaders().forEach((place, one) -> local.put(place, one.name()));
        }
        Map<String, String> allocators = new LinkedHashMap<>(Map.of("global", pdLeader));
        allocators.putAll(local);
        Election election = election(client, wanted, pdLeader.isEmpty() ? 0 : leader.term());
        Map<String, String> waiting = new LinkedHashMap<>();
        List<String> next = List.of();
        if (pdLeader.isEmpty()) {

            members.forEach(one -> waiting.put(one.label(), LeaderReasons.waiting(states, one)));
            if (leader != null && states.leaderLoad().isPresent()) {
                MemberIdentity.RegionLoad load = states.leaderLoad().get();
                waiting.put(leader.name(), load.text() + "; " + MemberIdentity.RegionLoad.ADVICE);
                allocators.put("global", load.servesTimestamps() ? leader.name() : "");
            }
        } else if (leader.raft() != null) {
            next = LeaderReasons.next(pdLeader, leader.raft().succession());
        } else {
            next = List.of(LeaderForecast.read(client));
        }
        // A new leader writes its record after it has begun to serve.
        boolean unrecorded = election == null && serves && leader.raft() != null;
        LeaderExplanation explanation =
                new LeaderExplanation(
                        leader == null ? "" : leader.name(),
                        pdLeader,
                        members.stream().mapToLong(Member::term).max().orElse(0),
                        allocators,
                        why(election, pdLeader, allocators),
                        AllocatorReasons.read(connection, local),
                        next,
                        waiting,
                        election);
        return new Reading(
                explanation, pdLeader.isEmpty() ? states.majorityReachable() : unrecorded);
    }

    private static List<String> why(
            Election election, String pdLeader, Map<String, String> allocators) {
        List<String> why = new ArrayList<>();
        if (election != null) {
            why.addAll(LeaderReasons.why(election));
        } else if (!pdLeader.isEmpty()) {
            why.add("There is no record of this election; the log of " + pdLeader + " has it.");
        }
        if (allocators.size() > 1) {
            why.add(
                    "The PD leader allocates the global timestamps. The members of each datacentre"
                            + " elect its allocator; 'pdctl tso allocators' shows them.");
        }
        return why;
    }

    /** Returns the election of the wanted term, or else that of the current one, or null. */
    private static Election election(PdClient client, String wanted, long current) {
        List<Election> records =
                Cancellation.orElse(
                        () -> client.get("get the elections", RaftApi.ELECTIONS), List.of());
        String term = wanted == null ? Long.toString(current) : wanted;
        Optional<Election> found =
                records.stream()
                        .filter(election -> Long.toString(election.term()).equals(term))
                        .findFirst();
        if (found.isEmpty() && wanted != null) {
            throw CtlException.notFound(
                    "there is no record of an election in term " + wanted,
                    "'pdctl member history' lists the recorded elections");
        }
        return found.orElse(null);
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>(leaders());
        why.forEach(line -> rows.add(List.of("Why", line)));
        allocatorWhy.forEach(
                (name, lines) -> lines.forEach(line -> rows.add(List.of("Why " + name, line))));
        next.forEach(line -> rows.add(List.of("Next", line)));
        waiting.forEach((member, text) -> rows.add(List.of(member, text)));
        return new Table(List.of(), rows);
    }

    private List<List<String>> leaders() {
        String timestamps =
                allocators.entrySet().stream()
                        .map(one -> orNone(one.getValue()) + " (" + one.getKey() + ")")
                        .collect(Collectors.joining(", "));
        return List.of(
                List.of("Raft leader", orNone(raftLeader) + ", in term " + term),
                List.of("PD leader", orNone(pdLeader)),
                List.of("Timestamps", timestamps));
    }

    private static String orNone(String member) {
        return member.isEmpty() ? "none" : member;
    }

    @Override
    public String render(Screen screen, Colors paint) {
        StringBuilder text =
                new StringBuilder(new Table(List.of(), leaders()).wrapped(screen.columns(), paint));
        String winner = election == null ? pdLeader : election.leader();
        section(text, "Why " + winner, why, screen, paint);
        if (election != null) {
            text.append('\n').append(ElectionDiagram.draw(election, screen.width(), paint));
        }
        allocatorWhy.forEach(
                (name, lines) -> section(text, "Allocator of " + name, lines, screen, paint));
        section(text, "Next", next, screen, paint);
        List<String> members = new ArrayList<>();
        waiting.forEach((member, state) -> members.add(member + " " + state + "."));
        section(text, "Waiting", members, screen, paint);
        return text.toString();
    }

    private static void section(
            StringBuilder text, String title, List<String> lines, Screen screen, Colors paint) {
        if (!lines.isEmpty()) {
            text.append('\n').append(paint.as(Colors.Style.HEADING, paint.sanitize(title)));
            text.append('\n');
            lines.forEach(line ->
                    text.append(WordWrap.of(paint.sanitize(line), screen.width())).append('\n'));
        }
    }
}
