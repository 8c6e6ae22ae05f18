package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Splits a command line into flags and their raw values. {@link ConfigLoader} validates the values
 * later, so that all problems are reported together.
 */
final class CommandLineReader {
    static final String EXPERIMENTAL = "experimental-";

    /**
     * A parsed command line.
     *
     * @param help whether {@code --help} was given
     * @param version whether {@code --version} was given
     * @param settings the raw values of the flags
     * @param problems the syntax errors and unknown flags
     */
    record Flags(boolean help, boolean version, ConfigLayer settings, List<String> problems) {}

    private CommandLineReader() {}

    static Flags read(String[] args) {
        CommandLine parser = parser();
        ParseResult result = parser.parseArgs(normalise(args));
        ConfigLayer settings = new ConfigLayer();

        List<String> problems = new ArrayList<>();
        for (OptionSpec option : result.matchedOptions()) {
            if (option.usageHelp() || option.versionHelp()) {
                continue;
            }
            Object value = option.getValue();
            String text = value == null ? "" : value.toString();
            if (!(option.userObject() instanceof ConfigKey<?> key)) {
                settings.addUnimplemented(option.longestName().substring(2), text);
                continue;
            }
            settings.add(key, text, option.longestName());
        }
        problems.addAll(unknown(result.unmatched()));
        result.errors().forEach(error -> problems.add(shortenMessage(error.getMessage())));
        return new Flags(
                result.isUsageHelpRequested(), result.isVersionHelpRequested(), settings, problems);
    }

    private static CommandLine parser() {
        CommandSpec spec = CommandSpec.create().name("pd-node");
        // Declare each alias as a separate option, so that conflicting aliases can be reported.
        for (ConfigKey<?> key : ConfigSchema.options()) {
            List<String> names = new ArrayList<>();
            names.add("--" + key.name());
            if (key.letter() != 0) {
                names.add("-" + key.letter());
            }
            spec.addOption(option(names, key.isSwitch()).userObject(key).build());
            for (String alias : key.etcdFlagNames()) {
                if (!alias.equals(key.name())) {
                    spec.addOption(
                            option(List.of("--" + alias), key.isSwitch()).userObject(key).build());
                }
            }
        }
        for (String flag : UnimplementedOptions.etcdFlags()) {
            boolean isSwitch = UnimplementedOptions.isEtcdSwitch(flag);
            spec.addOption(option(List.of("--" + flag), isSwitch).build());
            String experimental = EXPERIMENTAL + flag;
            spec.addOption(option(List.of("--" + experimental), isSwitch).build());
        }
        spec.addOption(
                OptionSpec.builder("-h", "--help").usageHelp(true).type(boolean.class).build());
        spec.addOption(
                OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .type(boolean.class)
                        .build());
        spec.parser()
                .collectErrors(true)
                .unmatchedArgumentsAllowed(true)
                .unmatchedOptionsArePositionalParams(false)
                .overwrittenOptionsAllowed(true);
        // Treat an argument that starts with @ as an ordinary value, not as an argument file.
        return new CommandLine(spec).setExpandAtFiles(false);
    }

    private static OptionSpec.Builder option(List<String> names, boolean isSwitch) {
        OptionSpec.Builder builder =
                OptionSpec.builder(names.toArray(String[]::new)).type(String.class);
        return isSwitch ? builder.arity("0..1").fallbackValue("true") : builder.arity("1");
    }

    /**
     * Rewrites {@code -flag} to {@code --flag}. Go's flag package accepts both, so etcd command
     * lines use both.
     */
    private static String[] normalise(String[] args) {
        String[] normalised = args.clone();
        for (int i = 0; i < normalised.length; i++) {
            String word = normalised[i];
            if (word.length() > 2 && word.charAt(0) == '-' && word.charAt(1) != '-') {
                int equals = word.indexOf('=');
                String spelling = word.substring(1, equals < 0 ? word.length() : equals);
                if (isKnown(spelling)) {
                    normalised[i] = "-" + word;
                }
            }
        }
        return normalised;
    }

    private static boolean isKnown(String spelling) {
        return spelling.equals("help")
                || spelling.equals("version")
                || ConfigSchema.byFlag(spelling).isPresent()
                || UnimplementedOptions.ofEtcdFlag(spelling).isPresent();
    }

    private static List<String> unknown(List<String> words) {
        List<String> problems = new ArrayList<>();
        boolean afterFlag = false;
        for (String word : words) {
            boolean isFlag = word.startsWith("-");
            // Skip an argument that follows an unknown flag: it is probably that flag's value, not
            // a separate mistake.
            if (isFlag || !afterFlag) {
                problems.add(unknown(word));
            }
            afterFlag = isFlag && word.indexOf('=') < 0;
        }
        return problems;
    }

    private static String unknown(String word) {
        if (!word.startsWith("-")) {
            return "unexpected argument \""
                    + word
                    + "\"; pd-node accepts only flags, such as --name pd1";
        }
        int equals = word.indexOf('=');
        String flag = equals < 0 ? word : word.substring(0, equals);
        Set<String> known = new TreeSet<>();
        ConfigSchema.options()
                .forEach(key -> {
                    known.add("--" + key.name());
                    key.aliases().forEach(alias -> known.add("--" + alias));
                });
        known.add("--help");
        known.add("--version");
        return "unknown flag " + flag + Suggestion.of(flag, known);
    }

    /**
     * Returns the first line of picocli's message, without its placeholder for an unnamed
     * parameter.
     */
    private static String shortenMessage(String message) {
        return message.lines().findFirst().orElse("").replace(" (PARAM)", "");
    }
}
