package org.pdtoolkit.tests.report;

import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Counts the JVMs that a run of {@code scripts/test} starts as members, proxies or hosts of
 * members. It polls /proc, so it also finds those that scripts, players and installed copies start.
 * It can miss a JVM that refuses its arguments at once.
 *
 * <p>Like {@link TestReport}, it runs as a source file, and may use only the JDK.
 */
public final class MemberStarts {
    /** Far shorter than the start of a member. */
    private static final long POLL_MILLIS = 250;

    private static final Set<String> MAIN_CLASSES =
            Set.of("org.pdtoolkit.server.Main", "org.pdtoolkit.server.MemberHostMain");
    private static final Set<String> NO_START =
            Set.of("--config-check", "--version", "-V", "--help", "--dry-run", "-Xshare:dump");

    private final String marker;
    private final Set<String> seen = new HashSet<>();

    /** Counts the processes whose variable TEST_RUN_PART is "RUN:PART". */
    MemberStarts(String run) {
        marker = "TEST_RUN_PART=" + run + ":";
    }

    /**
     * Writes the part of each start as a line, until the run ends. Arguments: its process id, and
     * the file.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        MemberStarts starts = new MemberStarts(arguments[0]);
        try (Writer out = Files.newBufferedWriter(Path.of(arguments[1]))) {
            // A zombie has no command line.
            while (!read(arguments[0], "cmdline").get(0).isEmpty()) {
                for (String part : starts.poll()) {
                    out.write(part + "\n");
                }
                out.flush();
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    /** Returns the part of each member that has appeared since the last call. */
    List<String> poll() {
        Set<String> pids =
                new HashSet<>(
                        List.of(
                                new File("/proc")
                                        .list((folder, name) ->
                                                Character.isDigit(name.charAt(0)))));
        seen.retainAll(pids);
        List<String> parts = new ArrayList<>();
        for (String pid : pids) {
            // Any other process is read again, because a script may still become a member.
            if (!seen.contains(pid) && isMember(read(pid, "cmdline"))) {
                seen.add(pid);
                read(pid, "environ").stream()
                        .filter(variable -> variable.startsWith(marker))
                        .forEach(variable -> parts.add(variable.substring(marker.length())));
            }
        }
        return parts;
    }

    static boolean isMember(List<String> command) {
        List<String> program =
                command.stream().dropWhile(word -> !MAIN_CLASSES.contains(word)).toList();
        // A word in the place of the first flag names a tool.
        return command.get(0).endsWith("java")
                && !program.isEmpty()
                && (program.size() == 1 || program.get(1).startsWith("-"))
                && Collections.disjoint(command, NO_START);
    }

    /** Returns the strings in a file of a process, or one empty string if it cannot be read. */
    private static List<String> read(String pid, String file) {
        try {
            String text =
                    Files.readString(Path.of("/proc", pid, file), StandardCharsets.ISO_8859_1);
            return List.of(text.trim().split("\0", -1));
        } catch (IOException exitedOrForeign) {
            return List.of("");
        }
    }
}
