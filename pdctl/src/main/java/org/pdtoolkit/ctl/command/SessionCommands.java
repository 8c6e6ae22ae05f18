package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Discovery;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.render.Format;

/** {@code connect} and {@code output}, which change the settings of a shell or a script. */
final class SessionCommands {
    /** A user's alias with one of these names keeps its meaning, because it may be older. */
    static final List<String> NAMES = List.of("connect", "output");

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
                                + " session stays where it is if the target does not respond.")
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
        if (target.matches(".*[:/,].*")) {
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
