package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.schedule.option.Setting;

/**
 * {@code config show changed} and {@code config reset}. The defaults come from the server, because
 * they differ between releases.
 */
final class DefaultSettings {
    private final LiveSettings live;

    /** The canonical default of each setting that the server has, by its dotted name. */
    private final Map<String, Object> defaults = new TreeMap<>();

    private DefaultSettings(Invocation call) {
        live = new LiveSettings(call.client());
        Object config = call.client().get("get the defaults", ConfigApi.DEFAULTS.raw());
        Map<String, Object> reported = new TreeMap<>();
        SettingValues.flatten("", ClusterConfig.settings(config))
                .forEach(one -> reported.put(one.path(), one.value()));
        // PD omits the first while it is false, and derives the second from the size while it is 0.
        reported.putIfAbsent(Setting.HALT_SCHEDULING.path(), false);
        reported.put(Setting.MAX_MERGE_REGION_KEYS.path(), 0);
        reported.put(Setting.REJECT_LEADER_LABELS.path(), List.of());
        live.settings()
                .forEach((path, current) -> {
                    Object value = reported.get(path);
                    Object parsed = ValueType.of(path, current).parse(value);
                    if (reported.containsKey(path)) {
                        defaults.put(path, parsed == null ? value : parsed);
                    }
                });
    }

    static CommandNode show() {
        return CommandNode.command(
                        "changed",
                        "Lists the settings that differ from their defaults.",
                        DefaultSettings::showChanged)
                .collected()
                .schema(Changed[].class)
                .about(
                        "'pdctl config reset KEY' restores a default. 'pdctl config export' also"
                                + " shows the rules, schedulers and store limits.")
                .example("pdctl config show changed");
    }

    static CommandNode reset() {
        return CommandNode.command(
                        "reset", "Resets a setting to its default.", DefaultSettings::reset)
                .printsSuccess()
                .argument(
                        "KEY",
                        "the setting, with or without its section",
                        CompletionSource.SETTINGS)
                .about(
                        "The default is that of the server's release, and not a value from a"
                                + " configuration file. 'pdctl config show changed' lists the"
                                + " settings that differ from it.")
                .example(
                        "pdctl config reset leader-schedule-limit --dry-run",
                        "pdctl config reset leader-schedule-limit");
    }

    private record Changed(
            @Doc("the setting with its section") String name,
            @Doc("as 'config set' takes it") String value,
            @Named("default") String usual) {}

    private static void showChanged(Invocation call) {
        DefaultSettings settings = new DefaultSettings(call);
        List<Changed> items = new ArrayList<>();
        List<List<String>> rows = new ArrayList<>();
        settings.defaults.forEach((path, usual) -> {
            Object value = settings.live.value(path);
            if (!Objects.equals(value, usual)) {
                items.add(new Changed(path, text(value), text(usual)));
                rows.add(List.of(path, text(value), text(usual)));
            }
        });
        call.show(
                new TabularResponse(
                        Json.pretty(items),
                        tree -> new Table(List.of("SETTING", "VALUE", "DEFAULT"), rows)));
        TemporaryCommands.noteOverrides(call);
    }

    /** Returns a canonical value as {@code config set} takes it. */
    private static String text(Object value) {
        return value == null ? "" : ValueType.encode(value, "").toString();
    }

    private static void reset(Invocation call) {
        DefaultSettings settings = new DefaultSettings(call);
        String path = settings.find(call.argument(0));
        if (path.equals(Setting.REJECT_LEADER_LABELS.path())) {
            throw CtlException.usage(
                    path + " is a list of labels, which are removed one by one",
                    "run 'pdctl config delete label-property reject-leader LABEL VALUE'");
        }
        Object usual = settings.defaults.get(path);
        Object value = ValueType.encode(usual, settings.live.settings().get(path));
        if (path.matches("schedule\\..*\\..*")) {
            // Only the section's own endpoint takes a nested setting.
            WriteResults.post(
                    call,
                    "reset the setting",
                    ConfigApi.SET_SCHEDULE,
                    Map.of(path.split("\\.", -1)[1], Map.of(SettingValues.name(path), value)));
        } else {
            ConfigChange.set(call, path, text(usual), value);
        }
    }

    private String find(String key) {
        List<SettingValues.Setting> known = new ArrayList<>();
        defaults.forEach((path, value) -> known.add(new SettingValues.Setting(path, value)));
        return SettingValues.find(known, key)
                .map(SettingValues.Setting::path)
                .orElseThrow(() ->
                        ConfigChange.withSuggestion(
                                CtlException.failed(
                                        "unknown setting '" + key + "', or one without a default",
                                        ""),
                                known,
                                key));
    }
}
