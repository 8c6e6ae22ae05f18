package org.pdtoolkit.ctl.render;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;

/**
 * Finds out whether a jq expression iterates, as {@code .stores[]} does, or builds one value, as
 * {@code [.stores[]]} does. The results cannot tell, because an iteration may have just one. Like
 * {@link JqNames}, this class scans the tokens of an expression that has compiled.
 */
final class JqIteration {
    private static final Set<String> GENERATORS =
            Set.of(
                    "range",
                    "recurse",
                    "recurse_down",
                    "repeat",
                    "while",
                    "foreach",
                    "splits",
                    "scan",
                    "match",
                    "capture",
                    "paths",
                    "leaf_paths",
                    "tostream",
                    "fromstream",
                    "truncate_stream",
                    "combinations");

    /** The built-in functions that have a result for each result of an argument. */
    private static final Set<String> PASSING = Set.of("limit", "path", "getpath");

    /** The words after which an expression starts. */
    private static final Set<String> KEYWORDS =
            Set.of(
                    "and", "or", "if", "then", "elif", "else", "try", "catch", "reduce", "foreach",
                    "as");

    private enum Kind {
        /** Parentheses, an index or an interpolation, whose results stay apart. */
        PASSING,
        /** Like {@link #PASSING}, but commas separate fields. */
        OBJECT,
        /** An array or the arguments of a function such as {@code map}. */
        COLLECTING,
        REDUCE_SOURCE,
        REDUCE_BODY,
        DEFINITION
    }

    /** One nesting level of the expression. */
    private static final class Group {
        private Kind kind;

        /** The token that opened the group, or the name of the function that it defines. */
        private final String name;

        private boolean iterates;

        /** Whether the part after the last pipe iterates. An assignment's paths do not count. */
        private boolean stageIterates;

        Group(Kind kind, String name) {
            this.kind = kind;
            this.name = name;
        }

        boolean iterates() {
            return iterates || stageIterates;
        }
    }

    private final String expression;
    private final Deque<Group> groups = new ArrayDeque<>();
    private final Set<String> generators = new HashSet<>(GENERATORS);
    private final Set<String> passing = new HashSet<>(PASSING);
    private int position;
    private String previous = "";

    private JqIteration(String expression) {
        this.expression = expression;
        groups.push(new Group(Kind.PASSING, ""));
    }

    static boolean iterates(String expression) {
        JqIteration scanner = new JqIteration(expression);
        Matcher token = JqNames.TOKEN.matcher(expression);
        while (token.find(scanner.position)) {
            scanner.position = token.end();
            if (!token.group().startsWith("#")) {
                scanner.accept(token.group(), token.start());
                scanner.previous = token.group();
            }
        }
        return scanner.groups.element().iterates();
    }

    private void accept(String token, int start) {
        Group group = groups.element();
        boolean key = group.kind == Kind.OBJECT && previous.matches("[{,]");
        if (previous.equals("def")) {
            generators.remove(token);
            passing.add(token);
            groups.push(new Group(Kind.DEFINITION, token));
        } else if (!key || !token.matches("\\w+")) {
            accept(token, start, group);
        }
    }

    private void accept(String token, int start, Group group) {
        switch (token) {
            case "\"" -> skipStringPart();
            case "{" -> groups.push(new Group(Kind.OBJECT, token));
            case "[" ->
                    groups.push(new Group(followsTerm() ? Kind.PASSING : Kind.COLLECTING, token));
            case "(" -> {
                boolean call = previous.matches("\\w+") && followsTerm();
                boolean collects = call && !passing.contains(previous);
                groups.push(new Group(collects ? Kind.COLLECTING : Kind.PASSING, token));
            }
            case ")", "]", "}" -> close();
            case "reduce" -> groups.push(new Group(Kind.REDUCE_SOURCE, token));
            case "as" ->
                    group.kind = group.kind == Kind.REDUCE_SOURCE ? Kind.REDUCE_BODY : group.kind;
            case ";" -> {
                if (group.kind == Kind.DEFINITION && groups.pop().iterates()) {
                    generators.add(group.name);
                }
            }
            case "," -> group.iterates |= group.kind != Kind.OBJECT;
            case "." -> group.stageIterates |= expression.startsWith("..", start);
            case "|" -> {
                group.iterates |= group.stageIterates && !expression.startsWith("|=", start);
                group.stageIterates = false;
            }
            case "=" ->
                    group.stageIterates &=
                            previous.matches("[=!<>]") || expression.startsWith("==", start);
            default -> group.stageIterates |= generators.contains(token);
        }
    }

    /** Returns whether a bracket here would index the value before it. */
    private boolean followsTerm() {
        return previous.matches("[.$]?\\w+|[.)\\]}\"?]") && !KEYWORDS.contains(previous);
    }

    private void close() {
        Group closed = groups.pop();
        Group outer = groups.element();
        if (closed.kind != Kind.COLLECTING) {
            outer.stageIterates |= closed.iterates() || previous.equals("[");
        }
        if (closed.name.equals("\\(")) {
            skipStringPart();
        } else if (closed.name.equals("(") && outer.kind == Kind.REDUCE_BODY) {
            groups.pop();
        }
    }

    private void skipStringPart() {
        Matcher part =
                JqNames.STRING_PART.matcher(expression).region(position, expression.length());
        if (part.lookingAt()) {
            position = part.end();
            if (!part.group(1).equals("\"")) {
                groups.push(new Group(Kind.PASSING, part.group(1)));
            }
        }
    }
}
