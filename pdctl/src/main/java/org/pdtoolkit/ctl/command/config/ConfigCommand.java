package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.schedule.option.Setting;

/** {@code config}: shows and changes the cluster-wide configuration. */
public final class ConfigCommand {

    static final String FROM_PD = "--from_pd";
    private static final String GET = "get the configuration";

    /**
     * The schedule settings that {@code config show} omits, because they have their own commands or
     * are rarely needed.
     */
    private static final Set<String> HIDDEN =
            Set.of(
                    "schedulers-v2",
                    "store-limit",
                    "enable-remove-down-replica",
                    "enable-replace-offline-replica",
                    "enable-make-up-replica",
                    "enable-remove-extra-replica",
                    "enable-location-replacement",
                    "enable-one-way-merge",
                    "enable-debug-metrics",
                    "store-limit-mode",
                    "scheduler-max-waiting-operator");

    private ConfigCommand() {}

    public static CommandNode node() {
        return CommandNode.group("config", "Shows and changes the cluster configuration.")
                .with(show())
                .with(ConfigChange.set())
                .with(DefaultSettings.reset())
                .with(ConfigChange.delete())
                .with(SettingsCommands.export())
                .with(SettingsCommands.diff())
                .with(SettingsCommands.apply())
                .with(PlacementRules.node())
                .with(AffinityCommand.node());
    }

    private static CommandNode show() {
        CommandNode show =
                CommandNode.command(
                        "show",
                        "Shows the schedule and replication settings.",
                        ConfigCommand::main);
        fromPd(show)
                .collected()
                .optional("KEY", "one setting, such as max-replicas", CompletionSource.SETTINGS)
                .example("pdctl config show", "pdctl config show schedule");
        fromPd(part(show, "all", "Shows the leader's full configuration.", ConfigApi.ALL));
        fromPd(part(show, "schedule", "Shows the schedule settings.", ConfigApi.SCHEDULE));
        fromPd(part(show, "replication", "Shows the replication settings.", ConfigApi.REPLICATION));
        show.with(DefaultSettings.show()).with(TemporaryCommands.show());
        part(show, "label-property", "Shows the label properties.", ConfigApi.LABEL_PROPERTIES);
        part(show, "cluster-version", "Shows the cluster's version.", ConfigApi.CLUSTER_VERSION);
        part(show, "replication-mode", "Shows the replication mode.", ConfigApi.REPLICATION_MODE);
        part(show, "server", "Shows the pd-server settings.", ConfigApi.PD_SERVER);
        part(
                show,
                "service-middleware",
                "Shows the audit and rate limit settings.",
                AuditApi.MIDDLEWARE);
        return show;
    }

    private static CommandNode part(CommandNode show, String name, String summary, Route<?> route) {
        return show.subcommand(name, summary, call -> showPart(call, route))
                .collected()
                .example("pdctl config show " + name);
    }

    private static void showPart(Invocation call, Route<?> route) {
        ApiCommands.show(call, request(call, route));
        if (route.equals(ConfigApi.ALL) || route.equals(ConfigApi.SCHEDULE)) {
            TemporaryCommands.noteOverrides(call);
        }
    }

    static CommandNode fromPd(CommandNode node) {
        return node.flag(FROM_PD, "read from PD, not from the scheduling microservice");
    }

    static Request request(Invocation call, Route<?> route) {
        return routed(call, new Request(GET, route));
    }

    /** Adds the header for {@code --from_pd}, if that flag is given. */
    static Request routed(Invocation call, Request request) {
        return call.flag(FROM_PD)
                ? request.withHeader("X-Forbidden-Forward-To-Microservice", "true")
                : request;
    }

    private static void showOne(Invocation call, String key) {
        Object all =
                isMistypedSection(key)
                        ? Map.of()
                        : Json.parse(call.client().call(request(call, ConfigApi.ALL)).body());
        call.show(View.body(Json.pretty(setting(all, key))));
    }

    /** The server may have settings that pdctl does not know, and their names have hyphens. */
    private static boolean isMistypedSection(String key) {
        if (key.contains(".") || Setting.named(key).isPresent()) {
            return false;
        }
        return !key.contains("-") || !ClosestMatch.to(key, show().children().keySet()).isEmpty();
    }

    /** Finds a setting by its path, or by the name that {@code config set} takes. */
    private static Object setting(Object all, String key) {
        List<String> known = new ArrayList<>(show().children().keySet());
        for (String section : List.of("schedule.", "replication.", "pd-server.", "")) {
            Object value = all;
            for (String name : (section + key).split("\\.", -1)) {
                if (value instanceof Map<?, ?> settings) {
                    settings.keySet().forEach(one -> known.add(one.toString()));
                }
                value = Json.fields(value).get(name);
            }
            if (value != null) {
                return value;
            }
        }
        String nearest = ClosestMatch.to(key.substring(key.lastIndexOf('.') + 1), known);
        throw CtlException.usage(
                "unknown setting or section '" + key + "'",
                nearest.isEmpty()
                        ? "'pdctl config show all' lists the settings"
                        : "did you mean 'pdctl config show " + nearest + "'?");
    }

    private static void main(Invocation call) {
        if (!call.arguments().isEmpty()) {
            showOne(call, call.argument(0));
            return;
        }
        Object all = Json.parse(call.client().call(request(call, ConfigApi.ALL)).body());
        Map<String, Object> shown = new TreeMap<>();
        for (String part : List.of("replication", "schedule")) {
            Object section = ApiCommands.sorted(Json.fields(all).get(part));
            if (section instanceof Map<?, ?> settings) {
                settings.keySet().removeAll(HIDDEN);
            }
            shown.put(part, section);
        }
        call.show(View.body(Json.pretty(shown)));
        TemporaryCommands.noteOverrides(call);
    }
}
