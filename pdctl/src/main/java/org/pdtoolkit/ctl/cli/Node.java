package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One word of the command tree: what it does and what may follow it. This is the only description
 * of the command there is; {@code Model} hands it to picocli.
 */
public final class Node {
    /**
     * A flag.
     *
     * @param label what its value is called; {@code null} when it takes none
     * @param values known values, see {@link Live}; {@code null} for none
     * @param inherited whether the commands below take it too
     */
    public record Flag(
            List<String> names,
            String label,
            String summary,
            Iterable<String> values,
            boolean inherited) {
        /** The name it has in a {@link Line}. */
        public String name() {
            return names.get(names.size() - 1);
        }
    }

    /**
     * An argument.
     *
     * @param least how many words it takes at least
     * @param most how many at most; only the last argument may take more than one
     */
    public record Argument(
            String label, String summary, Iterable<String> values, int least, int most) {}

    private final String name;
    private final Action action;
    private final List<String> description = new ArrayList<>();
    private final List<Flag> flags = new ArrayList<>();
    private final List<Argument> arguments = new ArrayList<>();
    private final Map<String, Node> children = new LinkedHashMap<>();
    private List<String> examples = List.of();
    private boolean dashedArguments;
    private boolean firstWordEndsFlags;
    private boolean hidden;

    private Node(String name, Action action, String summary) {
        this.name = name;
        this.action = action;
        description.add(summary);
    }

    /** A word that does something, and may have further words below it. */
    public static Node command(String name, String summary, Action action) {
        return new Node(name, action, summary);
    }

    /** A word that only groups others. */
    public static Node group(String name, String summary) {
        return new Node(name, null, summary);
    }

    /** More lines of description, one sentence or paragraph each. */
    public Node about(String... paragraphs) {
        description.addAll(List.of(paragraphs));
        return this;
    }

    /** One command line that shows its use, as typed. */
    public Node example(String... lines) {
        examples = List.of(lines);
        return this;
    }

    /** A required argument. */
    public Node argument(String label, String description) {
        return argument(label, description, null);
    }

    /** A required argument with known values; see {@link Live}. */
    public Node argument(String label, String description, Iterable<String> values) {
        arguments.add(new Argument(label, description, values, 1, 1));
        return this;
    }

    /** An argument that may be left out, with known values, or none. */
    public Node optional(String label, String description, Iterable<String> values) {
        arguments.add(new Argument(label, description, values, 0, 1));
        return this;
    }

    /** Any number of further words, behind the arguments so far. */
    public Node words(String label, String description) {
        arguments.add(new Argument(label, description, null, 0, Integer.MAX_VALUE));
        return this;
    }

    /** A flag without a value. */
    public Node flag(String name, String description) {
        return add(new Flag(List.of(name), null, description, null, false));
    }

    /** The same with a short name too. */
    public Node flag(String shortName, String name, String description) {
        return add(new Flag(List.of(shortName, name), null, description, null, false));
    }

    /** A flag with a value. */
    public Node option(String name, String label, String description) {
        return add(new Flag(List.of(name), label, description, null, false));
    }

    /** The same with a short name too. */
    public Node option(String shortName, String name, String label, String description) {
        return add(new Flag(List.of(shortName, name), label, description, null, false));
    }

    /** The same with known values; see {@link Live}. */
    public Node option(String name, String label, String description, Iterable<String> values) {
        return add(new Flag(List.of(name), label, description, values, false));
    }

    Node add(Flag flag) {
        flags.add(flag);
        return this;
    }

    /** Arguments may start with a dash, for negative numbers. */
    public Node dashedArguments() {
        dashedArguments = true;
        return this;
    }

    /** All words behind the first argument belong to the arguments, flags included. */
    public Node firstWordEndsFlags() {
        firstWordEndsFlags = true;
        return this;
    }

    /** Left out of help, completion and the manual. */
    public Node hidden() {
        hidden = true;
        return this;
    }

    public Node with(Node child) {
        children.put(child.name, child);
        return this;
    }

    public String name() {
        return name;
    }

    /** {@code null} when it only groups others. */
    public Action action() {
        return action;
    }

    /** The first line says it all in one sentence. */
    public List<String> description() {
        return description;
    }

    public List<String> examples() {
        return examples;
    }

    public List<Flag> flags() {
        return flags;
    }

    /** The flag of that name; {@code null} when this word has none. */
    public Flag flag(String typed) {
        for (Flag flag : flags) {
            if (flag.names().contains(typed)) {
                return flag;
            }
        }
        return null;
    }

    public List<Argument> arguments() {
        return arguments;
    }

    public Map<String, Node> children() {
        return children;
    }

    public boolean takesDashedArguments() {
        return dashedArguments;
    }

    public boolean endsFlagsAtFirstWord() {
        return firstWordEndsFlags;
    }

    public boolean isHidden() {
        return hidden;
    }
}
