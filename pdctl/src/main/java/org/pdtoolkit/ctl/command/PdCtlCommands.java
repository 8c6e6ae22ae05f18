package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.command.cluster.ClusterCommand;
import org.pdtoolkit.ctl.command.cluster.MaintenanceCommand;
import org.pdtoolkit.ctl.command.cluster.UnsafeCommand;
import org.pdtoolkit.ctl.command.config.ConfigCommand;
import org.pdtoolkit.ctl.command.gc.GcCommand;
import org.pdtoolkit.ctl.command.gc.GcStateCommand;
import org.pdtoolkit.ctl.command.keyspace.KeyspaceCommand;
import org.pdtoolkit.ctl.command.keyspace.MetaGroupCommand;
import org.pdtoolkit.ctl.command.keyspace.ResourceCommand;
import org.pdtoolkit.ctl.command.member.HealthCommand;
import org.pdtoolkit.ctl.command.member.LogCommand;
import org.pdtoolkit.ctl.command.member.MemberCommand;
import org.pdtoolkit.ctl.command.member.PingCommand;
import org.pdtoolkit.ctl.command.member.TsoCommand;
import org.pdtoolkit.ctl.command.region.HotCommand;
import org.pdtoolkit.ctl.command.region.RegionCommand;
import org.pdtoolkit.ctl.command.schedule.OperatorCommand;
import org.pdtoolkit.ctl.command.schedule.SchedulerCommand;
import org.pdtoolkit.ctl.command.store.DeprecatedStoresCommand;
import org.pdtoolkit.ctl.command.store.LabelCommand;
import org.pdtoolkit.ctl.command.store.StoreCommand;

/** The top-level commands that pd-ctl also has. */
final class PdCtlCommands {
    static final List<String> NAMES =
            List.of(
                    "member",
                    "health",
                    "ping",
                    "cluster",
                    "tso",
                    "store",
                    "region",
                    "operator",
                    "scheduler",
                    "config",
                    "hot",
                    "label",
                    "log",
                    "min-resolved-ts",
                    "service-gc-safepoint",
                    "gc-state",
                    "keyspace",
                    "maintenance",
                    "resource-manager",
                    "unsafe",
                    "stores",
                    "keyspace-group",
                    "microservice",
                    "meta-service-group",
                    "plugin",
                    "completion",
                    "exit");

    private PdCtlCommands() {}

    static CommandNode of(String name) {
        return switch (name) {
            case "member" -> MemberCommand.node();
            case "health" -> HealthCommand.node();
            case "ping" -> PingCommand.node();
            case "cluster" -> ClusterCommand.node();
            case "tso" -> TsoCommand.node();
            case "store" -> StoreCommand.node();
            case "region" -> RegionCommand.node();
            case "operator" -> OperatorCommand.node();
            case "scheduler" -> SchedulerCommand.node();
            case "config" -> ConfigCommand.node();
            case "hot" -> HotCommand.node();
            case "label" -> LabelCommand.node();
            case "log" -> LogCommand.node();
            case "min-resolved-ts" -> GcCommand.minResolvedTs();
            case "service-gc-safepoint" -> GcCommand.servicePoints();
            case "gc-state" -> GcStateCommand.node();
            case "keyspace" -> KeyspaceCommand.node();
            case "maintenance" -> MaintenanceCommand.node();
            case "resource-manager" -> ResourceCommand.node();
            case "unsafe" -> UnsafeCommand.node();
            case "stores" -> DeprecatedStoresCommand.node();
            case "keyspace-group" -> UnsupportedCommands.keyspaceGroup();
            case "microservice" -> UnsupportedCommands.microservice();
            case "meta-service-group" -> MetaGroupCommand.node();
            case "plugin" -> UnsupportedCommands.plugin();
            case "completion" -> CompletionCommand.node();
            case "exit" -> ExitCommand.node();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
