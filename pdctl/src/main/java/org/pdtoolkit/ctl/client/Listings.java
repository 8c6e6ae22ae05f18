package org.pdtoolkit.ctl.client;

import java.util.Locale;

/** Which command shows the things that PD speaks of, for a user who named one that there is not. */
final class Listings {
    /** Words of PD's refusals; the first that fits counts. */
    private static final String[][] BY_WORD = {
        {"meta-service", "meta-service-group list"},
        {"keyspace", "keyspace list"},
        {"affinity", "config affinity show"},
        {"maintenance", "maintenance show"},
        {"task", "maintenance show"},
        {"rule", "config placement-rules show"},
        {"schedule.", "config show all"},
        {"schedule", "scheduler show"},
        {"operator", "operator show"},
        {"config item", "config show all"},
        {"region", "region"},
        {"store", "store"},
    };

    private Listings() {}

    /**
     * @param said by PD
     * @return a next step; empty when nothing fits
     */
    static String hint(String said) {
        String text = said.toLowerCase(Locale.ROOT);
        for (String[] row : BY_WORD) {
            if (text.contains(row[0])) {
                return "'pdctl " + row[1] + "' shows what there is";
            }
        }
        return "";
    }
}
