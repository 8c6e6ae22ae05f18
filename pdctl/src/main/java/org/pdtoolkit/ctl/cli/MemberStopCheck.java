package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ClusterCertificates;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.OnlyCopy;
import org.pdtoolkit.ctl.model.PeerLinks;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/** Checks that PD keeps its quorum if some members stop. */
public final class MemberStopCheck implements TableView {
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

    public MemberStopCheck(MemberStates states, PeerLinks links, List<String> names) {
        this.links = links;
        this.states = states;
        this.names = new TreeSet<>(names);
    }

    /** Checks whether the named members may stop together. */
    public static MemberStopCheck read(Invocation call, MemberStates states, List<String> names) {
        Connection connection = call.settings().connection();
        MemberStopCheck check =
                Poller.until(
                        call.client(),
                        connection.isOffline() ? Duration.ZERO : REDIAL,
                        POLL_MILLIS,
                        () ->
                                new MemberStopCheck(
                                        states,
                                        PeerLinks.read(connection, states.reachable()),
                                        names),
                        latest -> !latest.isSplit());
        check.readTlsFiles(call);
        return check;
    }

    /** Notes the remaining members whose connections to each other are not known. */
    public void noteUnknownLinks(Invocation call) {
        List<Member> unknown =
                staying().stream().filter(m -> !links.connected().containsKey(m.id())).toList();
        if (unknown.size() > 1) {
            call.note("not checked: the connections between " + MemberStates.names(unknown));
        }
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

    public boolean stops(Member member) {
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
                        .allMatch(one ->
                                staying.stream()
                                                .filter(other ->
                                                        !links.broken(one.id(), other.id()))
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

    public String hint() {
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

    public Object tree() {
        List<Row> members =
                states.members().stream()
                        .map(one -> new Row(one.label(), role(one), health(one), stops(one)))
                        .toList();
        return Json.tree(new Output(safe(), message(), quorum(), remaining(), members));
    }

    @Override
    public Table table() {
        if (safe()) {
            return Table.ofRow(message());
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

    /** The JSON of {@code member ok-to-stop}. */
    public record Output(
            boolean ok,
            String message,
            int quorum,
            @Doc("the healthy voters that do not stop") long remainingVoters,
            List<Row> members) {}

    private record Row(
            String name,
            @Doc(oneOf = "leader, voter, learner") String role,
            @Doc("healthy, or why the member does not count") String health,
            boolean toStop) {}
}
