package org.pdtoolkit.cluster.replication;

import java.util.Locale;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.units.LastResult;

/**
 * The {@code replication-mode} section of the cluster configuration.
 *
 * @param drAutoSync whether the mode is dr-auto-sync rather than majority
 * @param name the configured mode name
 * @param pauseSplits whether region splits are paused while the datacentres are not in sync
 */
record ReplicationSettings(boolean drAutoSync, String name, DrZones places, boolean pauseSplits) {

    private static final String DR = "dr-auto-sync";

    /** The response to every store heartbeat needs these settings. */
    private static final LastResult<ConfigDocument, ReplicationSettings> CURRENT =
            new LastResult<>(ReplicationSettings::read);

    static ReplicationSettings of(Records records) {
        return CURRENT.of(ConfigDocument.of(records));
    }

    private static ReplicationSettings read(ConfigDocument config) {
        String name = config.get(ReplicationRows.REPLICATION_MODE);
        return new ReplicationSettings(
                name.toLowerCase(Locale.ROOT).replace('_', '-').equals(DR),
                name,
                new DrZones(
                        config.get(ReplicationRows.DR_LABEL_KEY),
                        config.get(ReplicationRows.PRIMARY_SITE),
                        config.get(ReplicationRows.DR_SITE),
                        config.get(ReplicationRows.DR_WAIT_STORE_TIMEOUT),
                        config.get(ReplicationRows.DR_WAIT_RECOVER_TIMEOUT)),
                config.get(ReplicationRows.DR_PAUSE_REGION_SPLIT));
    }
}
