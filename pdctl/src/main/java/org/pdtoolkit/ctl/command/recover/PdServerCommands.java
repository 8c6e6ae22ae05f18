package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pdtoolkit.ctl.cli.ShellCommands;

/**
 * Turns actions into instructions for pd-server. Its units and directories depend on the tool that
 * deployed it, so steps on a host are shell comments instead of guessed commands.
 */
final class PdServerCommands {
    private PdServerCommands() {}

    /** Returns empty for an action that is the same for both programs. */
    static Optional<List<String>> of(Action action, UnaryOperator<String> pdctl) {
        List<String> lines = null;
        if (action instanceof Action.Start start) {
            lines = List.of(on(start.unit(), "start pd-server NAME"));
        } else if (action instanceof Action.Stop stop) {
            lines = List.of(on(stop.unit(), "stop pd-server NAME, and disable its restart"));
        } else if (action instanceof Action.ReadLog log) {
            lines = List.of(on(log.unit(), "read the end of the log of NAME"));
        } else if (action instanceof Action.ListUnits list) {
            lines = List.of(ShellCommands.ssh(list.host(), "pgrep -a pd-server"));
        } else if (action instanceof Action.SetAside aside) {
            lines = List.of(on(aside.unit(), "move the data-dir of NAME aside, and keep it"));
        } else if (action instanceof Action.Force force) {
            lines =
                    List.of(
                            on(force.unit(), "restart NAME with --force-new-cluster"),
                            on(force.unit(), "pd-recover --from-old-member --endpoints CLIENT_URL"),
                            on(force.unit(), "restart NAME without --force-new-cluster"));
        } else if (action instanceof Action.Repair repair) {
            Unit unit = repair.unit();
            lines =
                    List.of(
                            "# if it is still a member:",
                            pdctl.apply("member delete name")
                                    + " "
                                    + ShellCommands.quoted(unit.name()),
                            on(unit, "move the data-dir of NAME aside, and keep it"),
                            on(unit, "replace initial-cluster with this flag:"),
                            "#   --join " + String.join(",", repair.endpoints()));
        } else if (action instanceof Action.CheckBackup backup) {
            lines = List.of("etcdutl snapshot status " + ShellCommands.quoted(backup.file()));
        } else if (action instanceof Action.Restore restore) {
            lines = restore(restore);
        }
        return Optional.ofNullable(lines);
    }

    private static List<String> restore(Action.Restore action) {
        Unit unit = action.unit();
        List<String> members = new ArrayList<>();
        action.members().forEach((name, urls) -> urls.forEach(u -> members.add(name + "=" + u)));
        return List.of(
                on(unit, "copy the backup there, and restore it into the data-dir:"),
                "#   etcdutl snapshot restore FILE --data-dir DIR --name "
                        + ShellCommands.quoted(unit.name())
                        + RecoverOptions.flag(
                                "--initial-advertise-peer-urls",
                                String.join(",", action.members().get(unit.name())))
                        + RecoverOptions.flag("--initial-cluster", String.join(",", members))
                        + RecoverOptions.flag("--initial-cluster-token", action.token()));
    }

    private static String on(Unit unit, String instruction) {
        String name = ShellCommands.quoted(unit.name());
        return "# on "
                + (unit.host().isEmpty() ? "its host" : unit.host())
                + ": "
                + instruction.replace("NAME", name);
    }
}
