package org.pdtoolkit.units;

import java.util.Map;

/**
 * The defaults of those options of pd-node that a release of pd-server sets differently. The
 * server's configuration uses them, and {@code pdctl migrate check} announces them.
 */
public final class NodeDefaults {
    /** The values by option, spelled as {@code GET /pd/api/v1/config} shows them. */
    public static final Map<String, String> VALUES =
            Map.of(
                    "lease", "3",
                    "tick-interval", "100ms",
                    "election-interval", "1s",
                    "tso-save-interval", "3s",
                    "max-request-bytes", "1572864");

    private NodeDefaults() {}
}
