package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that limit the member's history. */
final class HistoryKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();

    static final ConfigKey<Long> SIZE =
            key("history-size", size(), Group.STORAGE)
                    .defaults("256MiB")
                    .doc(
                            "Disk space for this member's history of events, hot regions and key"
                                    + " heat. Each has a fixed share, and its oldest records are"
                                    + " deleted first. 0 turns the history off.")
                    .register(LIST::add);

    static final ConfigKey<Long> RETENTION =
            key("history-retention", ConfigType.duration(1_000, 365 * 86_400_000L), Group.STORAGE)
                    .defaults("168h")
                    .doc(
                            "How long events and key heat are kept, not counting the time for which"
                                    + " the member is stopped. Hot regions follow the cluster"
                                    + " setting hot-regions-reserved-days.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private HistoryKeys() {}

    private static ConfigType<Long> size() {
        ConfigType<Long> size = ConfigType.bytes(16L << 20, 8L << 30);
        return new ConfigType<>(
                size.placeholder(),
                "0, or " + size.bounds(),
                text ->
                        text.matches("0+ ?([KMG]i?)?B?")
                                ? Long.valueOf(0)
                                : size.parser().parse(text));
    }
}
