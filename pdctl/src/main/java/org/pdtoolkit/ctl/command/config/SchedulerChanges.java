package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.SchedulerValidator;
import org.pdtoolkit.units.Located;

/** Validates the schedulers in a settings file, and plans which to add, configure and remove. */
record SchedulerChanges(SettingsFile file, LiveSettings live, SettingsPlan plan) {

    void addSteps() {
        Located section = file.root().get(SettingsFile.SCHEDULERS);
        if (section == null) {
            return;
        }
        Map<String, Located> named = file.fields(section, SettingsFile.SCHEDULERS);
        named.forEach(this::planScheduler);
        for (String name : live.schedulers().running().keySet()) {
            if (!named.containsKey(name) && plan.prunes("scheduler " + name, Map.of())) {
                remove(name, section);
            }
        }
        live.schedulers().notes().forEach(plan::note);
    }

    private void planScheduler(String name, Located entry) {
        if (LiveSchedulers.isTask(name)) {
            file.mistake(
                    entry,
                    name + " acts on given stores or keys, and cannot be in a settings file",
                    "use 'pdctl scheduler add'; label-property keeps leaders off stores for good");
            return;
        }
        boolean running = live.schedulers().running().containsKey(name);
        Map<String, Object> current =
                running
                        ? live.schedulers().running().get(name)
                        : LiveSchedulers.defaults(name).orElse(null);
        if (current == null) {
            List<String> known =
                    Stream.of(SchedulerType.values()).map(SchedulerType::text).toList();
            String meant = ClosestMatch.to(name, known);
            file.mistake(
                    entry,
                    "unknown scheduler '" + name + "'",
                    meant.isEmpty()
                            ? "'pdctl scheduler add --help' lists the schedulers"
                            : "did you mean '" + meant + "'?");
            return;
        }
        boolean configured = entry.content() == null || entry.content() instanceof Map<?, ?>;
        Object wanted = configured ? Boolean.TRUE : file.typed(entry, name, ValueType.SWITCH);
        if (Boolean.FALSE.equals(wanted) && running) {
            remove(name, entry);
        } else if (Boolean.TRUE.equals(wanted) && !running) {
            Change change = new Change("scheduler " + name, null, Map.of(), entry);
            plan.post(
                    Stage.START_SCHEDULERS,
                    SchedulingApi.ADD_SCHEDULER,
                    Map.of("name", name),
                    List.of(change),
                    true);
        }
        if (configured) {
            configure(name, file.fields(entry, name, current.keySet()), current, running);
        }
    }

    private void remove(String name, Located source) {
        plan.delete(
                Stage.STOP_SCHEDULERS,
                SchedulingApi.REMOVE_SCHEDULER.at(name),
                new Change("scheduler " + name, Map.of(), null, source));
    }

    /** Sends every named setting to a new scheduler, whose defaults depend on PD's version. */
    private void configure(
            String name, Map<String, Located> named, Map<String, Object> current, boolean running) {
        Map<String, Object> body = new TreeMap<>();
        List<Change> changes = new ArrayList<>();
        named.forEach((key, source) -> {
            Object value = file.typed(source, key, ValueType.of(key, current.get(key)));
            Object before = running ? ValueType.canonical(key, current.get(key)) : null;
            if (value != null && !live.schedulers().inEffect(key, value).equals(before)) {
                body.put(key, ValueType.encode(value, current.get(key)));
                check(name, key, body.get(key), source);
                changes.add(new Change(name + "." + key, before, value, source));
            }
        });
        boolean roles = body.containsKey(LiveSchedulers.ROLES);
        plan.post(
                running ? Stage.SETTINGS : Stage.START_SCHEDULERS,
                (roles ? SchedulingApi.SET_ROLES : SchedulingApi.SET_CONFIG).at(name),
                roles ? body.get(LiveSchedulers.ROLES) : body,
                changes,
                running);
    }

    /** Validates a setting with pd-node's code, unless only this version of pd-server has it. */
    private void check(String name, String key, Object json, Located source) {
        if (!LiveSchedulers.defaults(name).orElse(Map.of()).containsKey(key)) {
            return;
        }
        Object plain = json;
        if (json instanceof JsonNumber number && number.text().matches("-?\\d{1,18}")) {
            plain = Long.valueOf(number.text());
        } else if (json instanceof JsonNumber number) {
            plain = Double.valueOf(number.text());
        }
        try {
            new SchedulerValidator()
                    .checkUpdate(SchedulerType.of(name).orElseThrow(), Map.of(key, plain));
        } catch (SchedulerRequestException e) {
            String message = "invalid value '%s' for %s.%s: %s";
            file.mistake(source, message.formatted(json, name, key, e.getMessage()), "");
        }
    }
}
