package org.pdtoolkit.ctl.render;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/** Rewrites the syntax of jq 1.7 that jackson-jq cannot parse into older, equivalent forms. */
final class JqSyntax {
    private final String expression;
    private final StringBuilder out = new StringBuilder();

    /** The open brackets, interpolations and conditionals; an "if" becomes "else" at its else. */
    private final Deque<String> open = new ArrayDeque<>();

    private int position;
    private String previous = "";

    private JqSyntax(String expression) {
        this.expression = expression;
    }

    /** Returns the rewritten expression. An invalid expression stays invalid. */
    static String rewrite(String expression) {
        JqSyntax syntax = new JqSyntax(expression);
        Matcher token = JqNames.TOKEN.matcher(expression);
        while (token.find(syntax.position)) {
            syntax.out.append(expression, syntax.position, token.start());
            syntax.position = token.end();
            if (!token.group().startsWith("#")) {
                syntax.accept(token.group());
                syntax.previous = token.group();
            }
        }
        return syntax.previous.isEmpty() ? "." : syntax.out.toString();
    }

    private void accept(String token) {
        boolean key = "{".equals(open.peek()) && (previous.equals("{") || previous.equals(","));
        if (key && token.matches("\\$?\\w+")) {
            out.append(
                    token.startsWith("$") && followedBy(":") && !isInPattern()
                            ? "(" + token + ")"
                            : token);
            return;
        }
        boolean dropped =
                switch (token) {
                    // .a.[0] is .a[0], {a: 1,} is {a: 1}, and .. never fails.
                    case "." ->
                            expression.startsWith("[", position)
                                    && previous.matches("[.$]\\w+|[\\])?\"]");
                    case "," -> !key && "{".equals(open.peek()) && followedBy("}");
                    case "?" -> expression.startsWith("..?", position - 3);
                    default -> false;
                };
        if (token.equals("end") && "if".equals(open.peek())) {
            out.append("else . ");
        }
        out.append(dropped ? "" : token);
        switch (token) {
            case "\"" -> copyStringPart();
            case "(", "[", "{" -> {
                if (previous.equals("as") && !token.equals("(")) {
                    open.push("as");
                }
                open.push(token);
            }
            case "if" -> open.push(token);
            case "else" -> {
                open.poll();
                open.push(token);
            }
            case ")", "]", "}", "end" -> close();
            default -> {}
        }
    }

    private void close() {
        if ("\\(".equals(open.poll())) {
            copyStringPart();
        } else if ("as".equals(open.peek())) {
            open.pop();
        }
    }

    private boolean isInPattern() {
        return open.contains("as");
    }

    private boolean followedBy(String text) {
        return expression.substring(position).stripLeading().startsWith(text);
    }

    private void copyStringPart() {
        Matcher part =
                JqNames.STRING_PART.matcher(expression).region(position, expression.length());
        if (part.lookingAt()) {
            out.append(part.group());
            position = part.end();
            if (!part.group(1).equals("\"")) {
                open.push(part.group(1));
            }
        }
    }
}
