package org.pdtoolkit.ctl.command.recover;

import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Doc;
import java.util.Objects;
import org.pdtoolkit.ctl.client.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.MemberIdentity.History;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.units.GoDuration;

/** The result of {@code recover}: the situation, the members, and the steps with their commands. */
public final class Plan implements View {
    private static final int WIDTH_MAX = 100;
    private static final String INDENT = "   ";

    /** The situations, from the least to the most severe. */
    public enum Situation {
        HEALTHY(ExitCode.OK),
        MEMBERS_MISSING(ExitCode.PARTIAL),
        REGIONS_UNCONFIRMED(ExitCode.PARTIAL),
        REGION_QUORUM_LOST(ExitCode.PARTIAL),
        NO_LEADER(ExitCode.NO_LEADER),
        PD_QUORUM_LOST(ExitCode.NO_LEADER),
        NO_MEMBER_RESPONDS(ExitCode.CANNOT_CONNECT);

        private final ExitCode exit;

        Situation(ExitCode exit) {
            this.exit = exit;
        }

        ExitCode exit() {
            return exit;
        }
    }

    /** The circumstances that shape the steps, in addition to the situation. */
    public enum Finding {
        SEVERAL_HISTORIES,
        /** No step changes anything, because only the operator can choose among the histories. */
        DECISION_NEEDED,
        /** An empty cluster was bootstrapped beside a member with data. */
        EMPTY_CLUSTER,
        MEMBERS_MOVED,
        /** Members that may be running block an irreversible step. */
        UNVERIFIED_MEMBERS
    }

    public enum State {
        DONE(Colors.Style.GOOD),
        /** The cluster is working on the step, and {@code --wait} waits for it. */
        WAITING(Colors.Style.WARNING),
        /** A step that can be left out. */
        OPTIONAL(Colors.Style.FAINT),
        NEXT(Colors.Style.BAD),
        /** An alternative for when the preceding step is impossible. */
        OTHERWISE(Colors.Style.WARNING),
        LATER(Colors.Style.FAINT);

        private final Colors.Style style;

        State(Colors.Style style) {
            this.style = style;
        }
    }

    /** A step. Its commands carry out its actions; the steps for regions have only commands. */
    public record Step(State state, String text, List<String> commands, List<Action> actions) {}

    private final List<Cluster> clusters;
    private final Instant now;
    private final ActionCommands shell;
    private final List<String> warnings = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Set<Finding> findings = EnumSet.noneOf(Finding.class);
    private List<Node> nodes = List.of();
    private Situation situation = Situation.HEALTHY;
    private String summary = "Nothing to recover.";
    private RecoverOptions next = RecoverOptions.NONE;

    Plan(List<Cluster> clusters, Instant now, ActionCommands shell) {
        this.clusters = clusters;
        this.now = now;
        this.shell = shell;
    }

    /** Sets the cluster that the steps and the member table refer to. */
    void workOn(Cluster cluster) {
        nodes = cluster.nodes();
    }

    /** Returns the client URLs at which the members of that cluster respond. */
    List<String> addresses() {
        return nodes.stream().filter(Node::reachable).map(Node::address).toList();
    }

    /** Returns a word for file names that distinguishes this plan from earlier ones. */
    String tag() {
        return Long.toString(now.getEpochSecond());
    }

    String pdctl(String words) {
        return shell.pdctl().apply(words);
    }

    boolean isPdServer() {
        return shell.program() == ServerProgram.PD_SERVER;
    }

    void note(Finding finding) {
        findings.add(finding);
    }

    /** Records a problem. The most severe one becomes the situation. */
    void found(Situation problem, String text) {
        if (problem.compareTo(situation) > 0) {
            situation = problem;
            summary = text;
        }
    }

    void warn(String text) {
        warnings.add(text);
    }

    void step(State state, String text, String... commands) {
        step(state, text, List.of(commands));
    }

    void step(State state, String text, List<String> commands) {
        steps.add(new Step(state, text, commands, List.of()));
    }

    void act(State state, String text, List<? extends Action> actions) {
        if (isPdServer() && actions.stream().anyMatch(Action.Inspect.class::isInstance)) {
            // Only pd-node's data directories can be inspected.
            return;
        }
        List<String> commands = actions.stream().flatMap(a -> shell.of(a).stream()).toList();
        steps.add(new Step(state, text, commands, List.copyOf(actions)));
    }

    /** Sets the members that the check of the steps waits for. */
    void check(List<Unit> rejoin) {
        check(new RecoverOptions(List.of(), List.of(), rejoin, null, Map.of()));
    }

    void check(RecoverOptions options) {
        next = options;
    }

    private String check() {
        return pdctl("recover") + next.flags() + " --wait 5m";
    }

    /** Returns the options of the run that checks the steps and shows the following ones. */
    public RecoverOptions next() {
        return next;
    }

    public Situation situation() {
        return situation;
    }

    public Set<Finding> findings() {
        return Collections.unmodifiableSet(findings);
    }

    public List<Step> steps() {
        return List.copyOf(steps);
    }

    public List<Step> steps(State state) {
        return steps.stream().filter(step -> step.state() == state).toList();
    }

    @Override
    public String raw() {
        return text(WIDTH_MAX, Colors.NONE);
    }

    @Override
    public boolean defaultsToTable() {
        return true;
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return text(
                screen.columns() > 0 ? Math.min(screen.columns(), WIDTH_MAX) : WIDTH_MAX, paint);
    }

    /** Wraps the prose but never a command, so that each can be copied as one line. */
    private String text(int width, Colors paint) {
        StringBuilder out = new StringBuilder();
        out.append(paint.as(Colors.Style.HEADING, wrap(summary, width))).append('\n');
        for (Cluster cluster : clusters.size() > 1 ? clusters : List.<Cluster>of()) {
            out.append('\n').append(wrap(describe(cluster), width)).append('\n');
        }
        if (!nodes.isEmpty()) {
            out.append('\n').append(table().text(width, paint));
        }
        for (String warning : warnings) {
            out.append('\n')
                    .append(labeled("warning:", Colors.Style.WARNING, warning, width, paint));
        }
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String label = (i + 1) + ". [" + word(step.state()) + "]";
            boolean gap = i == 0 || !steps.get(i - 1).commands().isEmpty();
            out.append(gap ? "\n" : "")
                    .append(labeled(label, step.state().style, step.text(), width, paint));
            step.commands().forEach(command -> out.append(commandLine(command)));
        }
        if (situation != Situation.HEALTHY) {
            out.append("\nThen check the result:\n").append(commandLine(check()));
        }
        return out.toString();
    }

    private String describe(Cluster cluster) {
        History history = cluster.history();
        List<String> facts = new ArrayList<>();
        if (!history.id().isEmpty()) {
            String from = history.predecessor().isEmpty() ? "" : " from " + history.predecessor();
            facts.add(history.origin() + from);
        }
        if (history.started() != null) {
            long seconds = Math.max(1, Duration.between(history.started(), now).toSeconds());
            long days = TimeUnit.SECONDS.toDays(seconds);
            String age = GoDuration.formatNanos(TimeUnit.SECONDS.toNanos(seconds));
            facts.add("begun " + (days > 1 ? days + " days" : age) + " ago");
        }
        if (cluster.service() == Observations.Service.EMPTY) {
            facts.add("no stores");
        }
        String service = cluster.hasQuorum() ? "SERVES" : "no quorum";
        facts.add(cluster.group().isContested() ? "refuses clients" : service);
        return "- %s (%s): %s"
                .formatted(
                        cluster.group().label(), String.join(", ", facts), cluster.group().found());
    }

    private static String commandLine(String command) {
        return INDENT + "  " + SafeText.oneLine(command) + "\n";
    }

    private static String labeled(
            String label, Colors.Style style, String text, int width, Colors paint) {
        return paint.as(style, label)
                + wrap(label + " " + text, width).substring(label.length())
                + "\n";
    }

    private static String wrap(String text, int width) {
        StringBuilder out = new StringBuilder();
        int column = 0;
        for (String word : SafeText.oneLine(text).split(" ", -1)) {
            if (column > 0) {
                boolean fits = column + 1 + SafeText.width(word) <= Math.max(width, 40);
                out.append(fits ? " " : "\n" + INDENT);
                column = fits ? column + 1 : INDENT.length();
            }
            out.append(word);
            column += SafeText.width(word);
        }
        return out.toString();
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (Node node : nodes) {
            String log = node.log() == null ? "" : node.log().text();
            rows.add(List.of(node.name(), node.learner() ? "no" : "yes", node.state(), log));
        }
        return new Table(List.of("MEMBER", "VOTER", "STATE", "LOG"), rows);
    }

    public Object tree() {
        return Json.tree(
                new Output(
                        situation,
                        summary,
                        nodes.stream().map(Member::of).toList(),
                        warnings,
                        steps.stream()
                                .map(one -> new Task(one.state, one.text, one.commands))
                                .toList(),
                        situation == Situation.HEALTHY ? "" : check(),
                        List.copyOf(findings),
                        clusters.stream().map(Lineage::of).toList()));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    record Output(
            Situation situation,
            String summary,
            List<Member> members,
            List<String> warnings,
            List<Task> steps,
            @Doc("the command to run after the steps; empty if healthy") String check,
            List<Finding> findings,
            @Doc("Ids are unsigned decimals. A string is empty if its value is unknown.")
                    List<Lineage> histories) {}

    private record Task(State state, String text, List<String> commands) {}

    private record Lineage(
            String id,
            String predecessor,
            @Doc(oneOf = ", bootstrap, restore, forced, upgrade") String origin,
            String started,
            String raftClusterId,
            String clusterId,
            boolean serves,
            List<Member> members) {
        static Lineage of(Cluster cluster) {
            History history = cluster.history();
            return new Lineage(
                    history.id(),
                    history.predecessor(),
                    history.origin(),
                    Objects.toString(history.started(), ""),
                    cluster.group().raftClusterId(),
                    cluster.group().clusterId(),
                    cluster.hasQuorum(),
                    cluster.nodes().stream().map(Member::of).toList());
        }
    }

    private record Member(
            String name,
            boolean learner,
            @Doc(oneOf = "leader, follower, learner, leaderless, unknown, unreachable, stopped")
                    String state,
            @Nullable Long lastLogTerm,
            @Nullable Long lastLogIndex,
            @Doc("the client URL at which the member responds; otherwise empty") String address,
            @Doc("why the member is unreachable; otherwise empty") String problem) {
        static Member of(Node node) {
            boolean exact = node.log() != null && node.log().exact();
            return new Member(
                    node.name(),
                    node.learner(),
                    node.state(),
                    exact ? node.log().lastTerm() : null,
                    exact ? node.log().lastIndex() : null,
                    node.address(),
                    node.problem());
        }
    }
}
