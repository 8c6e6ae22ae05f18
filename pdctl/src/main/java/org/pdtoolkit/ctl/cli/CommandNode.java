package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.render.Success;

/**
 * The definition of one command: its help, flags, arguments and subcommands, its use of debug
 * bundles, and the schema of its output. This is the only definition of a command; {@code
 * PicocliModel} derives picocli's model from it.
 *
 * <p>A command that pd-ctl lacks must declare a {@link BundleUse}, and {@link #schema} or {@link
 * #withoutSchema}. The others need a cluster and print PD's JSON, unless they declare otherwise.
 */
public final class CommandNode {
    /**
     * A flag.
     *
     * @param label the placeholder for the value in help; {@code null} if the flag takes no value
     * @param values completion candidates (see {@link CompletionSource}), or {@code null}
     * @param inherited whether subcommands accept the flag too
     */
    public record Flag(
            List<String> names,
            String label,
            String summary,
            Iterable<String> values,
            boolean inherited) {
        /** Returns the long name, which is the flag's key in a {@link ParsedCommand}. */
        public String name() {
            return names.getLast();
        }
    }

    /**
     * A positional argument.
     *
     * @param minCount the minimum number of values
     * @param maxCount the maximum number of values; only the last argument may take more than one
     */
    public record Argument(
            String label, String summary, Iterable<String> values, int minCount, int maxCount) {}

    /** What a command has to do with debug bundles. */
    public enum BundleUse {
        UNDECLARED,
        NEEDS_CLUSTER,
        READS,
        COLLECTED,
        COLLECTED_WITHOUT_LEADER
    }

    private final String name;
    private final Action action;
    private final List<String> description = new ArrayList<>();
    private final List<Flag> flags = new ArrayList<>();
    private final List<Argument> arguments = new ArrayList<>();
    private final Map<String, CommandNode> children = new LinkedHashMap<>();
    private List<String> examples = List.of();
    private boolean dashedArguments;
    private boolean firstWordEndsFlags;
    private boolean hidden;
    private BundleUse bundleUse = BundleUse.UNDECLARED;
    private List<String> collectedVariants = List.of();
    private Class<?> schema;

    private CommandNode(String name, Action action, String summary) {
        this.name = name;
        this.action = action;
        description.add(summary);
    }

    /** Creates a runnable command, which may also have subcommands. */
    public static CommandNode command(String name, String summary, Action action) {
        return new CommandNode(name, action, summary);
    }

    /** Creates a command that only groups subcommands. */
    public static CommandNode group(String name, String summary) {
        return new CommandNode(name, null, summary);
    }

    /** Appends paragraphs to the description. */
    public CommandNode about(String... paragraphs) {
        description.addAll(List.of(paragraphs));
        return this;
    }

    /** Sets the example command lines shown in help. */
    public CommandNode example(String... lines) {
        examples = List.of(lines);
        return this;
    }

    /** Adds a required argument. */
    public CommandNode argument(String label, String description) {
        return argument(label, description, null);
    }

    /** Adds a required argument with completion candidates; see {@link CompletionSource}. */
    public CommandNode argument(String label, String description, Iterable<String> values) {
        arguments.add(new Argument(label, description, values, 1, 1));
        return this;
    }

    /** Adds an optional argument; {@code values} are its completion candidates and may be null. */
    public CommandNode optional(String label, String description, Iterable<String> values) {
        arguments.add(new Argument(label, description, values, 0, 1));
        return this;
    }

    /** Adds a final argument that takes any number of values. */
    public CommandNode varargs(String label, String description) {
        return varargs(label, description, null);
    }

    /** Like {@link #varargs(String, String)}, with completion candidates. */
    public CommandNode varargs(String label, String description, Iterable<String> values) {
        arguments.add(new Argument(label, description, values, 0, Integer.MAX_VALUE));
        return this;
    }

    /** Adds a flag that takes no value. */
    public CommandNode flag(String name, String description) {
        return add(new Flag(List.of(name), null, description, null, false));
    }

    /** Adds a flag that takes no value and also has a short name. */
    public CommandNode flag(String shortName, String name, String description) {
        return add(new Flag(List.of(shortName, name), null, description, null, false));
    }

    /** Adds a flag that takes a value. */
    public CommandNode option(String name, String label, String description) {
        return add(new Flag(List.of(name), label, description, null, false));
    }

    /** Adds a flag that takes a value and also has a short name. */
    public CommandNode option(String shortName, String name, String label, String description) {
        return add(new Flag(List.of(shortName, name), label, description, null, false));
    }

    /** Adds a flag that takes a value with completion candidates; see {@link CompletionSource}. */
    public CommandNode option(
            String name, String label, String description, Iterable<String> values) {
        return add(new Flag(List.of(name), label, description, values, false));
    }

    CommandNode add(Flag flag) {
        flags.add(flag);
        return this;
    }

    /** Adds the flag that skips the prompt of {@link Confirmation}. */
    public CommandNode confirmable() {
        return flag("-y", GlobalOptions.YES, "skip the confirmation prompt");
    }

    /** Allows arguments to start with a dash, for negative numbers. */
    public CommandNode dashedArguments() {
        dashedArguments = true;
        return this;
    }

    /** Treats everything after the first argument as arguments, even if it looks like a flag. */
    public CommandNode firstWordEndsFlags() {
        firstWordEndsFlags = true;
        return this;
    }

    /** Hides the command from help, completion and the man pages. */
    public CommandNode hidden() {
        hidden = true;
        return this;
    }

    /** Refuses the command under {@code --bundle}. */
    public CommandNode needsCluster() {
        bundleUse = BundleUse.NEEDS_CLUSTER;
        return this;
    }

    /** Allows the command under {@code --bundle}. The bundle itself refuses any write. */
    public CommandNode readsBundle() {
        bundleUse = BundleUse.READS;
        return this;
    }

    /**
     * Like {@link #readsBundle}, and {@code debug bundle} runs the command to record its responses.
     *
     * @param variants the arguments of further runs, separated by spaces; the first run has none
     */
    public CommandNode collected(String... variants) {
        bundleUse = BundleUse.COLLECTED;
        collectedVariants = List.of(variants);
        return this;
    }

    /** Like {@link #collected}, also if the cluster has no PD leader. */
    public CommandNode collectedWithoutLeader() {
        bundleUse = BundleUse.COLLECTED_WITHOUT_LEADER;
        return this;
    }

    /** Declares the record that the JSON output is, or an array class for a list of them. */
    public CommandNode schema(Class<?> type) {
        schema = type;
        return this;
    }

    /** Declares that the output is text, or that of other commands. */
    public CommandNode withoutSchema() {
        return schema(void.class);
    }

    /** Declares that the command cannot run on a bundle, and prints {@link Success}. */
    public CommandNode printsSuccess() {
        return needsCluster().schema(Success.class);
    }

    public CommandNode with(CommandNode child) {
        children.put(child.name, child);
        return this;
    }

    /** Adds a subcommand and returns the subcommand. */
    public CommandNode subcommand(String name, String summary, Action action) {
        CommandNode child = command(name, summary, action);
        with(child);
        return child;
    }

    /** Adds a group of subcommands and returns that group. */
    public CommandNode subgroup(String name, String summary) {
        return subcommand(name, summary, null);
    }

    public String name() {
        return name;
    }

    /** Returns the action, or {@code null} if the command only groups subcommands. */
    public Action action() {
        return action;
    }

    /** Returns the description paragraphs. The first is a one-sentence summary. */
    public List<String> description() {
        return description;
    }

    public List<String> examples() {
        return examples;
    }

    public List<Flag> flags() {
        return flags;
    }

    /** Returns this command's flag with the given name, or {@code null}. */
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

    public Map<String, CommandNode> children() {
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

    public BundleUse bundleUse() {
        return bundleUse;
    }

    public boolean runsOnBundle() {
        return bundleUse != BundleUse.UNDECLARED && bundleUse != BundleUse.NEEDS_CLUSTER;
    }

    public List<String> collectedVariants() {
        return collectedVariants;
    }

    /** Returns the type of the JSON output: {@code void} if there is none, null if it is PD's. */
    public Class<?> schema() {
        return schema;
    }
}
