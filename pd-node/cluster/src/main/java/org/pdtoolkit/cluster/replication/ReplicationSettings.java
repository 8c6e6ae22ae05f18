package org.pdtoolkit.cluster.replication;

import java.util.Locale;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.SettingForm;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.replication.DrPlaces;

/**
 * The section {@code replication-mode} of the cluster's settings.
 *
 * @param drAutoSync whether the cluster lives in two places; else a majority of voters counts
 * @param name of the mode as it was set
 * @param pauseSplits whether no region is split while the places differ
 */
record ReplicationSettings(boolean drAutoSync, String name, DrPlaces places, boolean pauseSplits) {
    private static final String SECTION = "replication-mode";
    private static final String DR = "dr-auto-sync";
    private static final long WAIT_STORE_MILLIS = 60_000;

    static ReplicationSettings of(Records records) {
        ConfigDocument config = ConfigDocument.of(records);
        String name = text(config, "majority", SECTION, SECTION);
        return new ReplicationSettings(
                name.toLowerCase(Locale.ROOT).replace('_', '-').equals(DR),
                name,
                new DrPlaces(
                        text(config, "", SECTION, DR, "label-key"),
                        text(config, "", SECTION, DR, "primary"),
                        text(config, "", SECTION, DR, "dr"),
                        millis(config, WAIT_STORE_MILLIS, "wait-store-timeout"),
                        millis(config, 0, "wait-recover-timeout")),
                text(config, "false", SECTION, DR, "pause-region-split").equals("true"));
    }

    private static String text(ConfigDocument config, String standard, String... path) {
        Object value = config.get(path);
        return value == null ? standard : value.toString();
    }

    private static long millis(ConfigDocument config, long standard, String name) {
        try {
            return config.get(SECTION, DR, name) instanceof String text
                    ? SettingForm.millis(text)
                    : standard;
        } catch (IllegalArgumentException e) {
            return standard;
        }
    }
}
