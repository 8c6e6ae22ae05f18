package org.pdtoolkit.ctl.command.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.Arguments;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.command.config.SettingValues.Setting;
import org.pdtoolkit.ctl.model.LeaderRejection;
import org.pdtoolkit.ctl.preview.Effect;

/** {@code config set} and {@code config delete}. */
final class ConfigChange {

    private static final String CHANGE = "change the configuration";
    private static final String REPLICAS = "max-replicas";
    private static final List<String> MODES = List.of("majority", "dr-auto-sync");
    private static final List<String> SERVICES = List.of("audit", "rate-limit", "grpc-rate-limit");
    private static final List<String> LIMITS = List.of("qps", "concurrency");

    private static final List<String> MODE_KEYS =
            List.of(
                    "label-key",
                    "primary",
                    "dr",
                    "primary-replicas",
                    "dr-replicas",
                    "wait-store-timeout");

    private ConfigChange() {}

    static CommandNode set() {
        CommandNode command =
                CommandNode.command("set", "Changes a cluster setting.", ConfigChange::setItem)
                        .optional(
                                "KEY",
                                "the setting, with or without its section",
                                CompletionSource.SETTINGS)
                        .optional(
                                "VALUE",
                                "a number, true, false or a string",
                                new DependentValues(
                                        List.of(), typed -> SettingValues.examples(typed.get(0))))
                        .dashedArguments()
                        .about("'pdctl config reset KEY' restores the default.")
                        .example(
                                "pdctl config set leader-schedule-limit 8",
                                "pdctl config set schedule.max-merge-region-size 54")
                        .with(property("set", "Sets a label property, such as reject-leader."));
        command.subcommand(
                        "cluster-version",
                        "Sets the cluster version (the minimum store version).",
                        ConfigChange::setVersion)
                .argument("VERSION", "the version, such as 8.5.0")
                .example("pdctl config set cluster-version 8.5.0");
        return command.with(mode()).with(middleware());
    }

    private static void setItem(Invocation call) {
        Arguments.require(call, "pdctl config set leader-schedule-limit 8", "KEY", "VALUE");
        String key = call.argument(0);
        String text = call.argument(1);
        set(call, key, text, SettingValues.parse(key, text));
    }

    /** Changes a setting to a JSON value, which error messages quote as {@code text}. */
    static void set(Invocation call, String key, String text, Object value) {
        if (SettingValues.name(key).equals(REPLICAS) && value instanceof JsonNumber wanted) {
            warnIfFewerReplicas(call, wanted);
        }
        try {
            post(call, key, value);
        } catch (CtlException e) {
            if (e.is(Reason.TEMPORARY_SETTING)) {
                throw TemporaryCommands.explainRefusal(call, key, e);
            }
            boolean unknown = e.is(Reason.UNKNOWN_SETTING);
            if (!unknown && !SettingValues.isUndecodable(e)) {
                throw e;
            }
            List<Setting> settings = settings(call, ConfigApi.ALL);
            if (unknown) {
                throw withSuggestion(e, settings, key);
            }
            Setting setting = SettingValues.find(settings, key).orElseThrow(() -> e);
            if (!(setting.value() instanceof Boolean)
                    || !(value.equals("true") || value.equals("false"))) {
                throw SettingValues.wrongType(setting, text, e);
            }
            // Most switches are strings in PD's JSON, but this one is a boolean.
            post(call, key, value.equals("true"));
        }
        call.success(Map.of("key", key, "value", value));
    }

    private static void post(Invocation call, String key, Object value) {
        call.predict(() ->
                SettingValues.find(settings(call, ConfigApi.ALL), key)
                        .map(now -> new Effect(now.path(), now.value(), value))
                        .stream()
                        .toList());
        WriteResults.send(call, CHANGE, ConfigApi.SET, Map.of(key, value));
    }

    /** Returns the current settings under a path, or none if the server lacks that endpoint. */
    private static List<Setting> settings(Invocation call, Route<?> route) {
        return SettingValues.flatten(
                "", call.client().getIfServed("get the configuration", route.raw()).orElse(null));
    }

    static CtlException withSuggestion(CtlException e, List<Setting> settings, String key) {
        String meant = SettingValues.closest(settings, key);
        return meant.isEmpty() || meant.equals(key)
                ? e.withHint("'pdctl config show all' lists the settings")
                : e.withHint("did you mean '" + meant + "'?");
    }

    private static void warnIfFewerReplicas(Invocation call, JsonNumber wanted) {
        long now = call.client().get("get the configuration", ConfigApi.REPLICATION).maxReplicas();
        if (Double.parseDouble(wanted.text()) < now) {
            call.note(
                    "lowering max-replicas (currently "
                            + now
                            + ") reduces fault tolerance; 'pdctl config set max-replicas "
                            + now
                            + "' reverts the change");
        }
    }

    static CommandNode delete() {
        return CommandNode.group("delete", "Removes a setting.")
                .with(TemporaryCommands.delete())
                .with(property("delete", "Removes a label property, such as reject-leader."));
    }

    private static CommandNode property(String action, String summary) {
        return CommandNode.command("label-property", summary, call -> changeProperty(call, action))
                .argument("TYPE", "the property type", List.of("reject-leader"))
                .argument("LABEL", "the store label key", CompletionSource.LABELS)
                .argument("VALUE", "the store label value")
                .example("pdctl config " + action + " label-property reject-leader zone z1");
    }

    private static void changeProperty(Invocation call, String action) {
        Map<String, Object> body = new TreeMap<>();
        body.put("action", action);
        body.put("type", call.argument(0));
        body.put("label-key", call.argument(1));
        body.put("label-value", call.argument(2));
        WriteResults.post(call, CHANGE, ConfigApi.SET_LABEL_PROPERTY, body);
        if (action.equals("set")
                && !Cancellation.orElse(() -> LeaderRejection.hasScheduler(call.client()), true)) {
            call.session()
                    .console()
                    .note(
                            "warning: "
                                    + LeaderRejection.WITHOUT_SCHEDULER
                                    + "; to move them, run: "
                                    + new ShellCommands(call)
                                            .pdctl("scheduler add", LeaderRejection.SCHEDULER));
        }
    }

    private static void setVersion(Invocation call) {
        Map<String, String> body = Map.of("cluster-version", call.argument(0));
        WriteResults.post(call, CHANGE, ConfigApi.SET_CLUSTER_VERSION, body);
    }

    private static CommandNode mode() {
        return CommandNode.command(
                        "replication-mode",
                        "Sets the replication mode: majority or dr-auto-sync.",
                        ConfigChange::setMode)
                .argument("MODE", "majority or dr-auto-sync", MODES)
                .optional(
                        "KEY",
                        "a setting of that mode",
                        new DependentValues(
                                MODE_KEYS,
                                typed -> typed.get(0).equals("majority") ? List.of() : MODE_KEYS))
                .optional(
                        "VALUE",
                        "the value of the setting",
                        new DependentValues(List.of(), typed -> modeValues(typed.get(1))))
                .example(
                        "pdctl config set replication-mode dr-auto-sync",
                        "pdctl config set replication-mode dr-auto-sync label-key zone");
    }

    private static List<String> modeValues(String key) {
        if (key.endsWith("-replicas")) {
            return List.of("1", "2", "3");
        }
        if (key.endsWith("-timeout")) {
            return List.of("30s", "1m");
        }
        return List.of(key.equals("label-key") ? "@labels" : "@label_values");
    }

    private static void setMode(Invocation call) {
        List<String> words = call.arguments();

        if (words.size() == 1) {
            WriteResults.post(
                    call,
                    CHANGE,
                    ConfigApi.SET_REPLICATION_MODE,
                    Map.of("replication-mode", words.get(0)));
            return;
        }
        String example = "pdctl config set replication-mode dr-auto-sync dr-replicas 1";
        if (words.size() == 2) {
            throw CtlException.usage(
                    "the value of " + words.get(1) + " is missing", "for example: " + example);
        }
        String key = words.get(1);
        Object value =
                key.endsWith("-replicas")
                        ? Values.number(words.get(2), "number of replicas", example)
                        : words.get(2);
        // PD ignores an unknown name here and reports success.
        List<Setting> settings = settings(call, ConfigApi.REPLICATION_MODE);
        String name = words.get(0) + "." + key;
        Setting setting = SettingValues.find(settings, name).orElse(null);
        if (setting == null && !settings.isEmpty()) {
            throw CtlException.failed(
                    "unknown setting " + name,
                    "'pdctl config show replication-mode' lists the settings");
        }
        try {
            WriteResults.post(
                    call,
                    CHANGE,
                    ConfigApi.SET_REPLICATION_MODE,
                    Map.of(words.get(0), Map.of(key, value)));
        } catch (CtlException e) {
            throw setting != null && SettingValues.isUndecodable(e)
                    ? SettingValues.wrongType(setting, words.get(2), e)
                    : e;
        }
    }

    private static CommandNode middleware() {
        return CommandNode.command(
                        "service-middleware",
                        "Configures auditing and rate limits.",
                        ConfigChange::setMiddleware)
                .argument("SERVICE", "audit, rate-limit or grpc-rate-limit", SERVICES)
                .argument(
                        "KEY",
                        "the setting, or the name of the API to limit",
                        new DependentValues(List.of("@services"), ConfigChange::middlewareWords))
                .argument(
                        "VALUE",
                        "the setting's value, or the limit type: qps or concurrency",
                        new DependentValues(LIMITS, ConfigChange::middlewareWords))
                .optional(
                        "LIMIT",
                        "the limit; 0 for unlimited",
                        new DependentValues(List.of("100", "1000"), ConfigChange::middlewareWords))
                .example(
                        "pdctl config set service-middleware audit enable-audit true",
                        "pdctl config set service-middleware rate-limit GetRegions qps 100");
    }

    /** Returns the completion candidates for the word after {@code typed}. */
    private static List<String> middlewareWords(List<String> typed) {
        if (typed.size() == 1) {
            String enable = "enable-" + typed.get(0);
            return typed.get(0).equals("audit") ? List.of(enable) : List.of("@services", enable);
        }
        if (typed.get(1).startsWith("enable-")) {
            return typed.size() == 2 ? List.of("true", "false") : List.of();
        }
        return typed.size() == 2 ? LIMITS : List.of("100", "1000");
    }

    private static void setMiddleware(Invocation call) {
        List<String> words = call.arguments();
        String service = words.get(0);
        if (words.size() == 3) {
            Map<String, String> body =
                    Map.of(
                            service + "." + words.get(1),
                            String.valueOf(
                                    Values.parseBoolean(
                                            words.get(2),
                                            "pdctl config set service-middleware"
                                                    + " audit enable-audit true")));
            WriteResults.post(call, CHANGE, AuditApi.SET_MIDDLEWARE, body);
            return;
        }
        String example = "pdctl config set service-middleware rate-limit GetRegions qps 100";
        String type = words.get(2).toLowerCase(Locale.ROOT);
        if (!LIMITS.contains(type) || !SERVICES.subList(1, 3).contains(service)) {
            throw CtlException.invalid(
                    String.join(" ", words),
                    "limit",
                    "rate-limit or grpc-rate-limit, an API name, and qps or concurrency",
                    example);
        }
        Map<String, Object> body = new TreeMap<>();
        body.put("label", words.get(1));
        body.put(type, Values.number(words.get(3), "limit", example));
        if (service.equals("rate-limit")) {
            body.put("type", "label");
        }
        WriteResults.post(
                call,
                CHANGE,
                service.equals("rate-limit")
                        ? AuditApi.SET_RATE_LIMIT
                        : AuditApi.SET_GRPC_RATE_LIMIT,
                body);
    }
}
