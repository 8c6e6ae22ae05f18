package org.pdtoolkit.ctl.render;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.thisptr.jackson.jq.Scope;

/**
 * Finds undefined functions and variables in a jq expression before the command sends any request.
 * jackson-jq would report them only when the expression runs, by which time the command may have
 * changed the cluster. The library's syntax tree is not public, so this class scans the tokens of
 * an expression that has already compiled.
 *
 * <p>This class ignores scopes: a name counts as defined if the expression binds it anywhere.
 */
final class JqNames {
    private static final String NAME = "[A-Za-z_]\\w*";

    /** Matches a comment, a number, a field, a name with an optional sigil, or one character. */
    static final Pattern TOKEN =
            Pattern.compile("#.*|\\d+\\.?\\d*(?:[eE][-+]?\\d+)?|\\.?(?:[$@]\\s*)?" + NAME + "|\\S");

    /** Matches the text of a string up to the closing quote or the next interpolation. */
    static final Pattern STRING_PART = Pattern.compile("(?:[^\"\\\\]++|\\\\[^(])*+(\"|\\\\\\()");

    private static final Set<String> KEYWORDS =
            Set.of(
                    "and", "or", "if", "then", "elif", "else", "end", "try", "catch", "reduce",
                    "foreach", "break", "true", "false", "null", "import", "include", "module");

    /**
     * One nesting level of the jq expression: a pair of brackets, a string interpolation, or the
     * whole expression.
     */
    private static final class Group {
        private final String opener;

        /**
         * The name of the function whose arguments or parameters these brackets enclose, or null if
         * there is none.
         */
        private final String function;

        /**
         * Whether these brackets are inside a destructuring pattern or a function signature, where
         * names are defined rather than used.
         */
        private final boolean insideBinding;

        /**
         * Whether the scanner is currently in a destructuring pattern or function signature that
         * started at this nesting level.
         */
        private boolean binding;

        private int arity = 1;

        /** The number of function definitions whose closing semicolon is still to come. */
        private int openDefinitions;

        Group(String opener, String function, boolean insideBinding) {
            this.opener = opener;
            this.function = function;
            this.insideBinding = insideBinding;
        }

        boolean bindsNames() {
            return binding || insideBinding;
        }
    }

    private final String expression;
    private final Scope builtins;
    private final Deque<Group> groups = new ArrayDeque<>();
    private final Set<String> used = new TreeSet<>();
    private final Set<String> defined = new HashSet<>();
    private int position;
    private String previous = "";

    private JqNames(String expression, Scope builtins) {
        this.expression = expression;
        this.builtins = builtins;
        groups.push(new Group("", null, false));
    }

    /**
     * Returns an undefined name, such as {@code nosuch/0} or {@code $x}, or an empty string if all
     * names are defined.
     */
    static String unknown(String expression, Scope builtins) {
        JqNames names = new JqNames(expression, builtins);
        for (String token = names.next(); !token.isEmpty(); token = names.next()) {
            names.accept(token);
            names.previous = token;
        }
        names.used.removeAll(names.defined);
        names.used.remove("$ENV");
        return names.used.stream().findFirst().orElse("");
    }

    /** Consumes the next token, skipping comments. Returns an empty string at the end. */
    private String next() {
        Matcher token = TOKEN.matcher(expression);
        while (token.find(position)) {
            position = token.end();
            if (!token.group().startsWith("#")) {
                return token.group().replaceAll("\\s", "");
            }
        }
        return "";
    }

    private void accept(String token) {
        Group group = groups.element();
        boolean objectKey = group.opener.equals("{") && Set.of("{", ",").contains(previous);
        if (objectKey && token.matches(NAME)) {
            return;
        }
        switch (token) {
            case "\"" -> skipStringPart();
            case "(", "[", "{" -> {
                // In "reduce E as PATTERN (...)", the parenthesis ends the pattern.
                group.binding &= !token.equals("(");
                groups.push(new Group(token, null, group.bindsNames()));
            }
            case ")", "]", "}" -> closeGroup();
            case "as", "label" -> group.binding = true;
            case "def" -> {
                group.binding = true;
                group.openDefinitions++;
            }
            case "|", ":" -> group.binding = false;
            case ";" -> {
                if (group.openDefinitions > 0) {
                    group.openDefinitions--;
                } else {
                    group.arity++;
                }
            }
            default -> acceptName(token, group);
        }
    }

    private void acceptName(String token, Group group) {
        if (token.matches("\\$" + NAME)) {
            (group.bindsNames() ? defined : used).add(token);
            if (group.bindsNames() && group.function != null) {
                // In jq, a parameter named $x also defines a function x without arguments.
                defined.add(token.substring(1) + "/0");
            }
        } else if (token.matches("@?" + NAME) && !KEYWORDS.contains(token)) {
            int afterName = position;
            if (next().equals("(")) {
                groups.push(new Group("(", token, group.bindsNames()));
            } else {
                position = afterName;
                addFunction(token, 0, group.bindsNames());
            }
        }
    }

    private void closeGroup() {
        Group group = groups.pop();
        if (group.function != null) {
            addFunction(group.function, group.arity, group.insideBinding);
        } else if (group.opener.equals("\\(")) {
            skipStringPart();
        }
    }

    private void skipStringPart() {
        Matcher part = STRING_PART.matcher(expression).region(position, expression.length());
        if (part.lookingAt()) {
            position = part.end();
            if (!part.group(1).equals("\"")) {
                groups.push(new Group(part.group(1), null, false));
            }
        }
    }

    private void addFunction(String name, int arity, boolean definition) {
        if (definition) {
            defined.add(name + "/" + arity);
        } else if (builtins.getFunction(name, arity) == null) {
            used.add(name + "/" + arity);
        }
    }
}
