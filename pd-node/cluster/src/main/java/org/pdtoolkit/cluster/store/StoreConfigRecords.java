package org.pdtoolkit.cluster.store;

import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.StoreConfig;

/** Applies the stored TiKV configuration to scheduling, so that a new leader starts with it. */
public final class StoreConfigRecords implements RecordReader {
    private static final Logger LOG = LogManager.getLogger(StoreConfigRecords.class);

    @Override
    public List<String> paths() {
        return List.of(KeyPath.CONFIG);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        into.cluster().storeConfig(stored(ConfigDocument.of(records)));
    }

    /**
     * Returns the stored TiKV configuration, or the defaults if it is absent or invalid. The next
     * successful sync replaces an invalid section.
     */
    public static StoreConfig stored(ConfigDocument config) {
        Object section = config.section(StoreConfigJson.SECTION);
        try {
            return section == null ? StoreConfig.DEFAULT : StoreConfigJson.parse(section);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "ignoring the stored TiKV configuration because it is invalid: {}",
                    e.getMessage());
            return StoreConfig.DEFAULT;
        }
    }
}
