package org.pdtoolkit.cluster.settings;

import java.util.Map;
import org.pdtoolkit.cluster.record.ConfigDocument;

/** Combines the replicated settings with this node's own, as {@code GET /config} returns them. */
public interface WholeConfig {
    /** Returns the combined configuration as a mutable JSON tree. */
    Map<String, Object> whole(ConfigDocument config);
}
