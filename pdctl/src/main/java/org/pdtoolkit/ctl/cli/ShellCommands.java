package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.render.SafeText;

/** Builds the commands that pdctl prints for the user to paste into a shell. */
public final class ShellCommands {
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

    /** A shell word as {@link #quoted} writes it. */
    private static final String WORD = "(?:'[^']*'|\\\\'|[^\\s'])+";

    private final List<String> prefix = new ArrayList<>(List.of("pdctl"));

    /** Repeats the connection flags of the call, so that a command reaches the same cluster. */
    public ShellCommands(Invocation call) {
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
    public String pdctl(String words, String... arguments) {
        List<String> all = new ArrayList<>(prefix);
        all.addAll(List.of(words.split(" ", -1)));
        if (Stream.of(arguments).anyMatch(argument -> argument.startsWith("-"))) {
            all.add("--");
        }
        all.addAll(List.of(arguments));
        return all.stream().map(ShellCommands::quoted).collect(Collectors.joining(" "));
    }

    /** Returns a command of {@link #pdctl} that ends in the given words, for other addresses. */
    public static String redirected(String command, String words, List<String> endpoints) {
        String flags = command.substring(0, command.length() - words.length() - 1);
        return flags.replaceFirst("^(pdctl(?: --context " + WORD + ")?) -u " + WORD, "$1")
                + " -u "
                + quoted(String.join(",", endpoints))
                + " "
                + words;
    }

    /** Returns the host of a URL, or an empty string if it has none that is safe to pass to ssh. */
    public static String host(String url) {
        Matcher parts = HOST.matcher(url);
        if (!parts.matches()) {
            return "";
        }
        return parts.group(1) == null ? parts.group(2) : parts.group(1);
    }

    /** Returns a command that has the shell of another host run {@code script}. */
    public static String ssh(String host, String script) {
        boolean plain = Stream.of(script.split(" ", -1)).allMatch(PLAIN.asMatchPredicate());
        return "ssh " + quoted(host) + " " + (plain ? script : quoted(script));
    }

    /** Quotes a word for the shell. Control characters become escapes, which Bash and zsh read. */
    public static String quoted(String word) {
        if (PLAIN.matcher(word).matches()) {
            return word;
        }
        if (SafeText.oneLine(word).equals(word)) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        return "$'" + SafeText.oneLine(word.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
