package org.pdtoolkit.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import org.pdtoolkit.config.ConfigKey.Group;

/** Generates the output of {@code --help} and {@code -V} from the {@link ConfigSchema}. */
final class HelpText {
    private static final int WIDTH = 80;
    private static final int INDENT = 6;

    private static final String COMMANDS =
            """
            Commands (see 'pd-node COMMAND --help'):
              snapshot  Checks a snapshot file, or restores a member from it.
              storage   Inspects, verifies, repairs or converts a stopped member's data.
              stores    Runs simulated TiKV stores against a cluster.
              certs     Creates a CA and TLS certificates for a small cluster.
            """;

    /** The flags that a cluster needs, which the help lists first. */
    private static final List<String> ESSENTIAL =
            List.of(
                    "name",
                    "data-dir",
                    "client-urls",
                    "advertise-client-urls",
                    "peer-urls",
                    "advertise-peer-urls",
                    "initial-cluster",
                    "join",
                    "cacert",
                    "cert",
                    "key",
                    "config");

    private HelpText() {}

    /**
     * Returns the help: every flag with its default, grouped by section and wrapped at 80 columns.
     */
    static String help() {
        StringBuilder text = new StringBuilder();
        text.append("Usage: pd-node [flags]\n       pd-node COMMAND [arguments]\n\n");
        wrap(
                text,
                0,
                "Runs one member of a Placement Driver cluster. Every flag can also be"
                        + " set as the environment variable PD_NODE_<NAME> or as a key in the"
                        + " --config file. Flags override the environment, and the environment"
                        + " overrides the file.");
        text.append('\n');
        text.append(COMMANDS);
        text.append(
                "\nExample: a one-member cluster on this machine, with data in ./default.pd1\n");
        text.append("  pd-node --name pd1\n");
        text.append("\nThe flags that a cluster needs:\n");
        ConfigSchema.options().stream()
                .filter(option -> ESSENTIAL.contains(option.name()))
                .sorted(Comparator.comparing(option -> ESSENTIAL.indexOf(option.name())))
                .forEach(option -> flag(text, option));
        for (Group group : Group.values()) {
            text.append('\n').append(group.title()).append(":\n");
            for (ConfigKey<?> option : ConfigSchema.options()) {
                if (option.group() == group && !ESSENTIAL.contains(option.name())) {
                    flag(text, option);
                }
            }
        }
        text.append("\nOther:\n");
        text.append("  -V, --version\n").append("      Print the version and exit.\n");
        text.append("  -h, --help\n").append("      Print this help and exit.\n\n");
        wrap(
                text,
                0,
                "etcd's names for these flags and its ETCD_<NAME> variables are"
                        + " accepted too. Other etcd flags are accepted with a warning if they"
                        + " have no effect. See pd-node(8).");
        text.append('\n');
        wrap(
                text,
                0,
                "Exit codes: 0 normal shutdown, 1 failure, 2 invalid configuration, 10"
                        + " the configuration uses a feature that is not supported yet, 11"
                        + " this member was removed from its cluster.");
        return text.toString();
    }

    private static void flag(StringBuilder text, ConfigKey<?> option) {
        text.append("  ");
        if (option.letter() != 0) {
            text.append('-').append(option.letter()).append(", ");
        }
        text.append("--").append(option.name());
        if (!option.isSwitch()) {
            text.append(' ').append(option.placeholder());
        }
        text.append('\n');
        String shown = option.shownDefault();
        boolean says = !shown.isEmpty() && !(option.isSwitch() && shown.equals("false"));
        wrap(text, INDENT, option.doc() + (says ? " Default: " + shown + "." : ""));
    }

    private static void wrap(StringBuilder text, int indent, String sentences) {
        int column = 0;
        for (String word : sentences.split(" ")) {
            if (column > 0 && column + 1 + word.length() > WIDTH) {
                text.append('\n');
                column = 0;
            }
            if (column == 0) {
                text.append(" ".repeat(indent));
                column = indent;
            } else {
                text.append(' ');
                column++;
            }
            text.append(word);
            column += word.length();
        }
        text.append('\n');
    }

    /**
     * Returns the version output. The first line matches pd-server's, because deployment tools
     * parse it.
     */
    static String version(String announced) {
        return "Release Version: "
                + release()
                + "\nEdition: pd-toolkit\nPD Version Announced to Clients: "
                + announced
                + "\nJava: "
                + Runtime.version()
                + "\nGit Commit Hash: "
                + buildProperty("commit")
                + "\n";
    }

    /** Returns the Maven version of this build, prefixed with {@code v} like PD's versions. */
    static String release() {
        return "v" + buildProperty("version");
    }

    private static String buildProperty(String name) {
        Properties properties = new Properties();
        try (InputStream in = HelpText.class.getResourceAsStream("version.properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty(name);
    }
}
