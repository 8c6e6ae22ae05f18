package org.pdtoolkit.ctl.command.config;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.units.Located;

/** Plans the changes of the section {@code members} of a settings file. */
final class MemberChanges {
    static final String PRIORITY = "leader-priority";

    private MemberChanges() {}

    /**
     * Adds a step for each leader priority that differs.
     *
     * @param otherCluster whether the file may name members that this cluster lacks
     */
    static void plan(
            SettingsFile file, MemberApi.Members live, SettingsPlan plan, boolean otherCluster) {
        Located section = file.root().get(SettingsFile.MEMBERS);
        Map<String, Located> named = file.fields(section, SettingsFile.MEMBERS);
        Map<String, Change> changes = new TreeMap<>();
        named.forEach((name, entry) -> {
            Located source = file.fields(entry, "member " + name, List.of(PRIORITY)).get(PRIORITY);
            Object value = file.typed(source, PRIORITY, ValueType.INTEGER);
            long wanted = value == null ? live.priorityOf(name) : Long.parseLong(value.toString());
            if (!live.names().contains(name) && otherCluster) {
                plan.note(
                        "member " + name + " is ignored, because this cluster has no such member");
            } else if (!live.names().contains(name)) {
                file.mistake(
                        entry,
                        "there is no member named " + name,
                        "the members are " + String.join(", ", live.names()));
            } else if (Math.abs(wanted) >= Integer.MAX_VALUE) {
                file.mistake(
                        source, PRIORITY + " is " + wanted + "; expected a 32-bit integer", "");
            } else if (wanted != live.priorityOf(name)) {
                changes.put(name, new Change(label(name), live.priorityOf(name), wanted, source));
            }
        });
        for (String name : section == null ? List.<String>of() : live.names()) {
            long priority = live.priorityOf(name);
            if (!named.containsKey(name) && priority != 0 && plan.prunes(label(name), priority)) {
                changes.put(name, new Change(label(name), priority, 0L, section));
            }
        }
        // The highest comes first, so that the leadership moves at most once.
        changes.entrySet().stream()
                .sorted(Comparator.comparing(one -> -(Long) one.getValue().effect().after()))
                .forEach(one ->
                        plan.post(
                                Stage.PRIORITIES,
                                MemberApi.SET_PRIORITY.at(one.getKey()),
                                new MemberApi.Priority(one.getValue().effect().after()),
                                List.of(one.getValue()),
                                true));
    }

    private static String label(String member) {
        return "member " + member + " " + PRIORITY;
    }
}
