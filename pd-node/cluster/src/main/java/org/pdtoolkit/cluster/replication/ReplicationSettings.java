package org.pdtoolkit.cluster.replication;

import java.util.Locale;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ReplicationRows;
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

    private static final String DR = "dr-auto-sync";

    static ReplicationSettings of(Records records) {
        ConfigDocument config = ConfigDocument.of(records);
        String name = config.get(ReplicationRows.REPLICATION_MODE);
        return new ReplicationSettings(
                name.toLowerCase(Locale.ROOT).replace('_', '-').equals(DR),
                name,
                new DrPlaces(
                        config.get(ReplicationRows.DR_LABEL_KEY),
                        config.get(ReplicationRows.PRIMARY_SITE),
                        config.get(ReplicationRows.DR_SITE),
                        config.get(ReplicationRows.DR_WAIT_STORE_TIMEOUT),
                        config.get(ReplicationRows.DR_WAIT_RECOVER_TIMEOUT)),
                config.get(ReplicationRows.DR_PAUSE_REGION_SPLIT));
    }
}
