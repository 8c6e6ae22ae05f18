package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.MemberStates;
import org.pdtoolkit.ctl.render.SafeText;

/** Builds the shell commands of next steps. */
final class Commands {
    /** The flags that select the cluster and the identity. */
    private static final List<String> CONNECTION_FLAGS =
            List.of(
                    "--context",
                    "--pd",
                    "--cacert",
                    "--cert",
                    "--key",
                    "--user",
                    "--password-file");

    private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");
    private static final Pattern HOST =
            Pattern.compile("https?://(?:(\\w[\\w.-]*)|\\[([0-9a-fA-F:]+)])(?::\\d+)?(?:/.*)?");
    private static final Pattern UNIT_INSTANCE = Pattern.compile("\\w[\\w.-]*");

    /** Matches a command at the end of a step that the server's explain endpoints recommend. */
    private static final Pattern IN_STEP = Pattern.compile("(?:^|: )pdctl((?: \\w[\\w.-]*)+)$");

    private final List<String> prefix = new ArrayList<>(List.of("pdctl"));

    /** Repeats the connection flags of the call, so that a command reaches the same cluster. */
    Commands(Invocation call) {
        for (String flag : CONNECTION_FLAGS) {
            if (call.option(flag) != null) {
                prefix.add(flag.equals("--pd") ? "-u" : flag);
                prefix.add(call.option(flag));
            }
        }
    }

    /**
     * Returns a pdctl command.
     *
     * @param words the fixed words, separated by spaces
     * @param arguments values from the cluster, which are quoted
     */
    String pdctl(String words, String... arguments) {
        List<String> all = new ArrayList<>(prefix);
        all.addAll(List.of(words.split(" ", -1)));
        if (Stream.of(arguments).anyMatch(argument -> argument.startsWith("-"))) {
            all.add("--");
        }
        all.addAll(List.of(arguments));
        return all.stream().map(Commands::quoted).collect(Collectors.joining(" "));
    }

    /** Returns the command that a step of the server ends in, if any. */
    List<String> inStep(String step) {
        Matcher command = IN_STEP.matcher(step);
        return command.find() ? List.of(pdctl(command.group(1).strip())) : List.of();
    }

    /**
     * Returns commands that run on a member's host, with NAME replaced by the member's name.
     * Returns none if the name or the host would need quoting for the remote shell.
     */
    static List<String> onHost(MemberStates.Member member, String... commands) {
        Matcher url = HOST.matcher(member.clientUrls().isEmpty() ? "" : member.clientUrls().get(0));
        if (!url.matches() || !UNIT_INSTANCE.matcher(member.name()).matches()) {
            return List.of();
        }
        String host = url.group(1) == null ? url.group(2) : url.group(1);
        return Stream.of(commands)
                .map(command -> "ssh " + host + " " + command.replace("NAME", member.name()))
                .toList();
    }

    /** Quotes a word for the shell. Control characters become escapes, which Bash and zsh read. */
    private static String quoted(String word) {
        if (PLAIN.matcher(word).matches()) {
            return word;
        }
        if (SafeText.oneLine(word).equals(word)) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        return "$'" + SafeText.oneLine(word.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
