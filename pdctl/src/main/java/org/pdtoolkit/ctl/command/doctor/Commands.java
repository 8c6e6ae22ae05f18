package org.pdtoolkit.ctl.command.doctor;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.OnlyCopy;

/** Builds the shell commands of next steps. */
final class Commands {
    private static final Pattern UNIT_INSTANCE = Pattern.compile("\\w[\\w.-]*");

    /** Matches a command at the end of a step that the server's explain endpoints recommend. */
    private static final Pattern IN_STEP = Pattern.compile("(?:^|: )pdctl((?: \\w[\\w.-]*)+)$");

    private final ShellCommands shell;

    Commands(Invocation call) {
        shell = new ShellCommands(call);
    }

    /** See {@link ShellCommands#pdctl}. */
    String pdctl(String words, String... arguments) {
        return shell.pdctl(words, arguments);
    }

    /** Returns the command that saves a snapshot of this very member. */
    String save(OnlyCopy copy) {
        String words = copy.saveCommand() + " " + copy.file();
        return ShellCommands.redirected(pdctl(words), words, List.of(copy.address()));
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
        String host =
                ShellCommands.host(member.clientUrls().isEmpty() ? "" : member.clientUrls().get(0));
        if (host.isEmpty() || !UNIT_INSTANCE.matcher(member.name()).matches()) {
            return List.of();
        }
        return Stream.of(commands)
                .map(command -> "ssh " + host + " " + command.replace("NAME", member.name()))
                .toList();
    }
}
