package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.command.cluster.AuditCommand;
import org.pdtoolkit.ctl.command.cluster.CertsCommand;
import org.pdtoolkit.ctl.command.config.SettingsUndo;
import org.pdtoolkit.ctl.command.context.ContextCommand;
import org.pdtoolkit.ctl.command.debug.DebugCommand;
import org.pdtoolkit.ctl.command.doctor.DoctorCommand;
import org.pdtoolkit.ctl.command.kv.KvCommand;
import org.pdtoolkit.ctl.command.live.EventsCommand;
import org.pdtoolkit.ctl.command.live.TopCommand;
import org.pdtoolkit.ctl.command.live.WaitCommand;
import org.pdtoolkit.ctl.command.live.WatchCommand;
import org.pdtoolkit.ctl.command.member.LeaderExplanation;
import org.pdtoolkit.ctl.command.member.MemberNamesCommand;
import org.pdtoolkit.ctl.command.migrate.MigrateCommand;
import org.pdtoolkit.ctl.command.migrate.TiupCommand;
import org.pdtoolkit.ctl.command.recover.RecoverCommand;
import org.pdtoolkit.ctl.command.region.KeyCommand;
import org.pdtoolkit.ctl.command.schedule.ExplainCommand;
import org.pdtoolkit.ctl.command.snapshot.SnapshotCommand;
import org.pdtoolkit.ctl.command.table.TableCommand;

/** The top-level commands that only pdctl has, and upstream's pd-ctl does not. */
final class ExtraCommands {
    static final List<String> NAMES =
            List.of(
                    "top",
                    "table",
                    "events",
                    "audit",
                    "certs",
                    "doctor",
                    "recover",
                    "migrate",
                    "tiup",
                    "context",
                    "explain",
                    "key",
                    "kv",
                    "wait",
                    "snapshot",
                    "debug",
                    "watch",
                    "source",
                    "timing",
                    "connect",
                    "output",
                    "schema",
                    "version",
                    "help",
                    MemberNamesCommand.NAME,
                    NamesCommand.NAME);

    private ExtraCommands() {}

    static CommandNode of(String name) {
        return switch (name) {
            case "events" -> EventsCommand.node();
            case "audit" -> AuditCommand.node().with(SettingsUndo.node(AuditCommand::named));
            case "certs" -> CertsCommand.node();
            case "wait" -> WaitCommand.node();
            case "snapshot" -> SnapshotCommand.node();
            case "debug" -> DebugCommand.node(new CommandRunner(), CommandTree::byPath);
            case "source" -> SourceCommand.node();
            case "timing" -> TimingCommand.node();
            case "connect" -> SessionCommands.connect();
            case "output" -> SessionCommands.output();
            case "context" -> ContextCommand.node();
            case "doctor" -> DoctorCommand.node();
            case "recover" -> RecoverCommand.node();
            case "migrate" -> MigrateCommand.node();
            case "tiup" -> TiupCommand.node();
            case "top" -> TopCommand.node();
            case "table" -> TableCommand.node();
            case "key" -> KeyCommand.node();
            case "kv" -> KvCommand.node();
            case "explain" -> ExplainCommand.node().with(LeaderExplanation.node());
            case "watch" -> WatchCommand.node();
            case "schema" -> SchemaCommand.node();
            case "version" -> VersionCommand.node();
            case "help" -> HelpCommand.node();
            case MemberNamesCommand.NAME -> MemberNamesCommand.node();
            case NamesCommand.NAME -> NamesCommand.node();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
