package org.pdtoolkit.ctl.client;

import java.util.Locale;

/**
 * Suggests the command that lists the kind of object mentioned in a PD error, such as "store not
 * found".
 */
final class ListCommandHints {
    /**
     * Each entry pairs a keyword of PD's error message with the pdctl command that lists such
     * objects. The first matching entry wins.
     */
    private static final String[][] BY_WORD = {
        {"config item", "config show all"},
        {"label key", "store"},
        {"meta-service", "meta-service-group list"},
        {"keyspace", "keyspace list"},
        {"affinity", "config affinity show"},
        {"maintenance", "maintenance show"},
        {"task", "maintenance show"},
        {"rule", "config placement-rules show"},
        {"scheduler", "scheduler show"},
        {"operator", "operator show"},
        {"region", "region"},
        {"store", "store"},
    };

    private ListCommandHints() {}

    /**
     * Returns the hint for an error, or an empty string if no keyword matches.
     *
     * @param message PD's error message
     */
    static String hint(String message) {
        String text = message.toLowerCase(Locale.ROOT);
        for (String[] row : BY_WORD) {
            if (text.contains(row[0])) {
                return "run 'pdctl " + row[1] + "' to list the existing ones";
            }
        }
        return "";
    }
}
