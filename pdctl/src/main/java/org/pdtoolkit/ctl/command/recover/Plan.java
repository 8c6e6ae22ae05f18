package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** The result of {@code recover}: the situation, the members, and the steps with their commands. */
final class Plan implements View {
    private static final int WIDTH_MAX = 100;
    private static final String INDENT = "   ";

    /** The situations, from the least to the most severe. */
    enum Situation {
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

    enum State {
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

    record Step(State state, String text, List<String> commands) {}

    private final List<Node> nodes;
    private final List<String> warnings = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private Situation situation = Situation.HEALTHY;
    private String summary = "Nothing to recover.";
    private String check = "";

    Plan(List<Node> nodes) {
        this.nodes = nodes;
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
        steps.add(new Step(state, text, commands));
    }

    /** Sets the command that checks the steps and shows the following ones. */
    void check(String command) {
        check = command;
    }

    Situation situation() {
        return situation;
    }

    List<Step> steps(State state) {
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
            out.append("\nThen check the result:\n").append(commandLine(check));
        }
        return out.toString();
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

    @Override
    public Object tree() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("situation", word(situation));
        tree.put("summary", summary);
        tree.put("members", nodes.stream().map(Plan::tree).toList());
        tree.put("warnings", warnings);
        tree.put("steps", steps.stream().map(Plan::tree).toList());
        tree.put("check", situation == Situation.HEALTHY ? "" : check);
        return tree;
    }

    private static Object tree(Node node) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("name", node.name());
        tree.put("learner", node.learner());
        tree.put("state", node.state());
        if (node.log() != null && node.log().exact()) {
            tree.put("last_log_term", new Json.Num(Long.toString(node.log().lastTerm())));
            tree.put("last_log_index", new Json.Num(Long.toString(node.log().lastIndex())));
        }
        tree.put("problem", node.problem());
        return tree;
    }

    private static Object tree(Step step) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("state", word(step.state()));
        tree.put("text", step.text());
        tree.put("commands", step.commands());
        return tree;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
