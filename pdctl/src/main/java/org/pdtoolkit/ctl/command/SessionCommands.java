package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Discovery;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.render.Format;

/** {@code connect} and {@code output}, which change the settings of a shell or a script. */
final class SessionCommands {
    /** A user's alias with one of these names keeps its meaning, because it may be older. */
    static final List<String> NAMES = List.of("connect", "output");

    /** The commands that a script can run while it has no cluster. */
    private static final List<String> WITHOUT_CLUSTER =
            List.of(
                    "connect",
                    "context",
                    "context use",
                    "source",
                    "output",
                    "timing",
                    "help",
                    "exit");

    private static final String AUTO = "auto";

    private SessionCommands() {}

    static CommandNode connect() {
        return CommandNode.command(
                        "connect", "Changes the cluster of this session.", SessionCommands::connect)
                .needsCluster()
                .withoutSchema()
                .argument(
                        "TARGET",
                        "a context, a member's name, or PD client URLs",
                        new DependentValues(
                                List.of("@contexts"),
                                typed -> List.of("@contexts", "@members", "@member_urls")))
                .about(
                        "Applies to the shell and scripts, and changes no file. An address keeps"
                                + " the session's TLS settings, unless flags give others. The"
                                + " shell stays where it is if the target does not respond. In a"
                                + " script, commands then fail until a connect succeeds.")
                .example("connect pd2", "connect 10.0.1.12:2379", "connect production");
    }

    static CommandNode output() {
        List<String> formats = new ArrayList<>(Format.words());
        formats.add(AUTO);
        return CommandNode.command(
                        "output",
                        "Sets the output format of this session.",
                        SessionCommands::output)
                .readsBundle()
                .withoutSchema()
                .optional("FORMAT", "a format of -o, or auto; default: show the format", formats)
                .about(
                        "Applies to the shell and scripts. With auto, a terminal gets tables and a"
                                + " pipe gets the output of pd-ctl.")
                .example("output json");
    }

    /**
     * Returns whether a line is meant to change the cluster, even if it is not valid: {@code
     * connect}, {@code context use}, a misspelling of either, or only a flag that names a cluster.
     */
    static boolean changesCluster(String[] words) {
        int first = CommandTree.firstWord(words);
        if (first < 0) {
            return Arrays.stream(words).anyMatch(word -> word.matches("-u.*|--(pd|context)(=.*)?"));
        }
        String noun = ClosestMatch.to(words[first], CommandTree.TOP_LEVEL_NAMES);
        if (!noun.equals("context")) {
            return noun.equals("connect");
        }
        String[] rest = Arrays.copyOfRange(words, first + 1, words.length);
        int verb = CommandTree.firstWord(rest);
        return verb >= 0
                && (rest[verb].equals("use")
                        || !CommandTree.topLevel(noun).children().containsKey(rest[verb])
                                && !rest[verb].equals("list"));
    }

    /** Refuses a line that would run on the cluster that the script has failed to leave. */
    static void requireCluster(Session session, ParsedCommand line) {
        if (session.failedSwitch() != null
                && Stream.of("--pd", "--context", "--bundle", GlobalOptions.HELP)
                        .noneMatch(line::has)
                && !line.path().isEmpty()
                && !WITHOUT_CLUSTER.contains(String.join(" ", line.path()))) {
            throw CtlException.cannotConnect(
                    "not connected: the change of cluster at " + session.failedSwitch() + " failed",
                    "commands run again after a 'connect' or 'context use' that succeeds");
        }
    }

    private static void connect(Invocation call) {
        Session session = call.session();
        String target = call.argument(0);
        boolean context = ConfigFile.read(session.console()).contexts().contains(target);
        Settings before = session.settings();
        Connection flagged = call.settings().connection();
        String address = context ? target : addressOf(call, target);
        Settings found;
        session.use(before.at(flagged, call.settings().context()));
        try {
            Map<String, List<String>> flag =
                    Map.of(context ? "--context" : "--pd", List.of(address));
            found =
                    GlobalOptions.resolve(
                            new ParsedCommand(List.of(), null, flag, List.of()), session);
        } finally {
            session.use(before);
        }
        new PdClient(found.connection()).callLocal("connect to " + target, MemberApi.PING);
        session.use(before.at(found.connection(), found.context()));
        call.note("connected to " + target);
    }

    /** Returns the client URLs of the member with this name, or else the target itself. */
    private static String addressOf(Invocation call, String target) {
        // After a failed switch, the members that pdctl could look up are of the wrong cluster.
        if (target.matches(".*[:/,].*") || call.session().failedSwitch() != null) {
            return target;
        }
        Connection present = call.session().route(call.settings()).connection();
        // This list needs no quorum.
        List<MemberReport.Listed> members =
                Cancellation.orElse(() -> Discovery.members(Discovery.quick(present)), List.of());
        return members.stream()
                .filter(member -> member.name().equals(target) && !member.clientUrls().isEmpty())
                .map(member -> String.join(",", member.clientUrls()))
                .findFirst()
                .orElse(target);
    }

    private static void output(Invocation call) {
        Session session = call.session();
        if (!call.arguments().isEmpty()) {
            String word = call.argument(0);
            session.use(session.settings().as(word.equals(AUTO) ? null : Format.parse(word)));
        }
        Format format = session.settings().format();
        call.note("the output format is " + (format == null ? AUTO : format.word()));
    }
}
