package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ClusterCertificates;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.Members;
import org.pdtoolkit.ctl.model.OnlyCopy;
import org.pdtoolkit.ctl.model.PeerLinks;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/** {@code member ok-to-stop}: checks that PD keeps its quorum if some members stop. */
public final class MemberOkToStop implements TableView {
    private static final String EXAMPLE = "pdctl member ok-to-stop pd1";
    private static final String HEALTHY = "healthy";

    /** Members redial a restarted peer several times a second. */
    private static final Duration REDIAL = Duration.ofSeconds(3);

    private static final long POLL_MILLIS = 500;
    private static final int PROBLEMS_SHOWN = 3;

    private final MemberStates states;
    private final PeerLinks links;
    private final SortedSet<String> names;

    /** Why members to stop could not come back with their TLS files, by name. */
    private final SortedMap<String, String> unusableFiles = new TreeMap<>();

    MemberOkToStop(MemberStates states, PeerLinks links, List<String> names) {
        this.links = links;
        this.states = states;
        this.names = new TreeSet<>(names);
    }

    static CommandNode node() {
        return CommandNode.command(
                        "ok-to-stop",
                        "Checks that PD keeps its quorum if members stop.",
                        MemberOkToStop::run)
                .readsBundle()
                .schema("member ok-to-stop")
                .varargs("NAME...", "the member names")
                .about(
                        "Exits with 0 if a majority of the voters remains healthy and connected,"
                                + " and otherwise with 7. Changes nothing, and reserves nothing.",
                        "pdctl asks each member directly. A voter counts if it follows the current"
                                + " leader and is at most 1,000 log entries behind. Learners do not"
                                + " count, nor do members that pdctl cannot reach.",
                        "While a TiDB runs, one of the remaining voters must have been a voter for"
                                + " 65 s. The answer is also no if a certificate would be"
                                + " refused when the member or its clients connect again,"
                                + " or if its storage is damaged and"
                                + " its memory may hold the only copy.")
                .example(EXAMPLE, "pdctl member ok-to-stop pd4 pd5");
    }

    private static void run(Invocation call) {
        if (call.arguments().isEmpty()) {
            throw CtlException.usage(
                    "no member is given; expected member names", "for example: " + EXAMPLE);
        }
        MemberStates states = MemberStates.read(call.settings().connection());
        for (String name : call.arguments()) {
            if (states.members().stream().noneMatch(member -> member.label().equals(name))) {
                List<Members.Member> known =
                        states.members().stream()
                                .map(
                                        m ->
                                                new Members.Member(
                                                        m.name(), m.id(), List.of(), 0, "", "", ""))
                                .toList();
                throw LeaderTransfer.unknownMember(name, new Members("", known, "", ""));
            }
        }
        MemberOkToStop check = read(call, states, call.arguments());
        call.show(check);
        List<Member> unknown =
                check.staying().stream()
                        .filter(m -> !check.links.connected().containsKey(m.id()))
                        .toList();
        if (unknown.size() > 1) {
            call.note("not checked: the connections between " + MemberStates.names(unknown));
        }
        if (!check.safe()) {
            throw new CtlException(ExitCode.REFUSED, check.message(), check.hint());
        }
        if (states.raftLeader().filter(check::stops).isPresent()) {
            call.note(
                    states.raftLeader().orElseThrow().label()
                            + " is the leader; to avoid an election, first run 'pdctl member leader"
                            + " transfer NAME'");
        }
    }

    /** Checks whether the named members may stop together. */
    public static MemberOkToStop read(Invocation call, MemberStates states, List<String> names) {
        Connection connection = call.settings().connection();
        MemberOkToStop check =
                Poller.until(
                        call.client(),
                        connection.isOffline() ? Duration.ZERO : REDIAL,
                        POLL_MILLIS,
                        () ->
                                new MemberOkToStop(
                                        states,
                                        PeerLinks.read(connection, states.reachable()),
                                        names),
                        latest -> !latest.isSplit());
        check.readTlsFiles(call);
        return check;
    }

    private void readTlsFiles(Invocation call) {
        if (states.reachable().stream().noneMatch(Member::usesTls)) {
            return;
        }
        try {
            ClusterCertificates view =
                    ClusterCertificates.read(call.settings().connection(), states);
            for (String name : names) {
                List<String> problems = view.restartProblems(name);
                if (!problems.isEmpty()) {
                    unusableFiles.put(
                            name,
                            String.join(
                                    "; ",
                                    problems.subList(
                                            0, Math.min(PROBLEMS_SHOWN, problems.size()))));
                }
            }
            view.notSeen().forEach(call::note);
        } catch (CtlException e) {
            Cancellation.check();
            call.note("not checked: the TLS files: " + e.getMessage());
        }
    }

    private boolean stops(Member member) {
        return names.contains(member.label());
    }

    /** Returns {@link #HEALTHY}, or why a quorum cannot rely on the member. */
    private String health(Member member) {
        return switch (member.role()) {
            case UNREACHABLE -> member.name().isEmpty() ? "never started" : "unreachable";
            case UNKNOWN -> "state unknown";
            case LEADERLESS, UNCONFIRMED -> "no leader";
            case LEADER, FOLLOWER, LEARNER -> healthOfRunning(member);
        };
    }

    private String healthOfRunning(Member member) {
        if (member.identity().isLeaving()) {
            return member.identity().state();
        }
        MemberStates.Status leader = states.raftLeader().map(Member::status).orElse(null);
        if (leader == null) {
            return "lag unknown";
        }
        if (member.status().term() != leader.term()) {
            return "in another term";
        }
        return member.isBehind() ? member.problem() : HEALTHY;
    }

    private int quorum() {
        return states.voters().size() / 2 + 1;
    }

    private List<Member> staying() {
        return states.voters().stream()
                .filter(m -> !stops(m) && health(m).equals(HEALTHY))
                .toList();
    }

    private long remaining() {
        return staying().size();
    }

    /**
     * Returns whether enough voters remain, but none of them reaches a quorum and so could lead.
     */
    private boolean isSplit() {
        List<Member> staying = staying();
        return staying.size() >= quorum()
                && staying.stream()
                        .allMatch(
                                one ->
                                        staying.stream()
                                                        .filter(
                                                                other ->
                                                                        !links.broken(
                                                                                one.id(),
                                                                                other.id()))
                                                        .count()
                                                < quorum());
    }

    public boolean safe() {
        return onlyCopy().isEmpty()
                && unusableFiles.isEmpty()
                && keepsQuorum()
                && states.secondsUntilKnown(staying()) == 0;
    }

    /** The quorum may be that of another cluster, which lacks the data of a member to stop. */
    private Optional<OnlyCopy> onlyCopy() {
        return states.onlyCopies().stream().filter(copy -> names.contains(copy.name())).findFirst();
    }

    private boolean keepsQuorum() {
        return states.hasQuorum() && remaining() >= quorum() && !isSplit();
    }

    private List<String> unhealthy() {
        return states.voters().stream()
                .filter(member -> !stops(member) && !health(member).equals(HEALTHY))
                .map(member -> member.label() + ": " + health(member))
                .toList();
    }

    public String message() {
        String subject = (safe() ? "ok" : "not ok") + " to stop " + String.join(", ", names);
        if (onlyCopy().isPresent()) {
            return "%s: the storage of %s is damaged, and its memory may hold the only copy"
                    .formatted(subject, onlyCopy().get().name());
        }
        if (!states.hasQuorum()) {
            return subject + ": PD has no quorum now";
        }
        if (isSplit()) {
            return subject
                    + ": "
                    + MemberStates.names(staying())
                    + " would remain, but cannot reach each other, so none could lead";
        }
        if (keepsQuorum() && !unusableFiles.isEmpty()) {
            String first = unusableFiles.firstKey();
            return subject
                    + ": "
                    + first
                    + " or its clients could not come back: "
                    + unusableFiles.get(first);
        }
        if (keepsQuorum() && !safe()) {
            return subject
                    + ": TiDB may not know "
                    + MemberStates.names(staying())
                    + " yet, and would reach no member";
        }
        return "%s: %s of %s voters would remain healthy, and a quorum needs %s%s"
                .formatted(
                        subject,
                        remaining(),
                        states.voters().size(),
                        quorum(),
                        unhealthy().isEmpty() ? "" : " (" + String.join(", ", unhealthy()) + ")");
    }

    private String hint() {
        if (onlyCopy().isPresent()) {
            return "'pdctl recover' prints the steps that save it";
        }
        if (keepsQuorum() && !unusableFiles.isEmpty()) {
            return "correct the TLS files; 'pdctl certs' lists all that is wrong";
        }
        if (keepsQuorum()) {
            return "try again in "
                    + states.secondsUntilKnown(staying())
                    + " s, when TiDB has read the member list";
        }
        long staying = states.voters().stream().filter(member -> !stops(member)).count();
        if (isSplit()) {
            return "check the peer URLs, names and firewalls between these members";
        }
        if (!states.hasQuorum() || staying >= quorum()) {
            return "'pdctl doctor' shows what is wrong with the other members";
        }
        return states.voters().size() < 3
                ? "PD needs 3 voters to survive the stop of one; see 'pdctl member add'"
                : "stop fewer members at a time";
    }

    private static String role(Member member) {
        return member.learner() ? "learner" : member.role() == Role.LEADER ? "leader" : "voter";
    }

    @Override
    public Object tree() {
        List<Object> members = new ArrayList<>();
        for (Member member : states.members()) {
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("name", member.label());
            item.put("role", role(member));
            item.put("health", health(member));
            item.put("to_stop", stops(member));
            members.add(item);
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("ok", safe());
        tree.put("message", message());
        tree.put("quorum", new Json.Num(Integer.toString(quorum())));
        tree.put("remaining_voters", new Json.Num(Long.toString(remaining())));
        tree.put("members", members);
        return tree;
    }

    @Override
    public Table table() {
        if (safe()) {
            return new Table(List.of(), List.of(List.of(message())));
        }
        List<List<String>> rows = new ArrayList<>();
        for (Member member : states.members()) {
            rows.add(
                    List.of(
                            member.label(),
                            role(member),
                            health(member),
                            stops(member) ? "yes" : "no"));
        }
        return new Table(List.of("NAME", "ROLE", "HEALTH", "TO STOP"), rows);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return table().wrapped(screen.columns(), paint);
    }
}
