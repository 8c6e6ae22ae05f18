package org.pdtoolkit.ctl.cli;

import java.util.Collections;
import java.util.Iterator;
import java.util.Locale;

/**
 * Marks an argument whose values only the cluster knows, for completion. As a list of values it is
 * empty.
 */
public enum Live implements Iterable<String> {
    MEMBERS,
    STORES,
    SCHEDULERS,
    SETTINGS,
    RULE_GROUPS,
    KEYSPACES,
    LABELS,
    /** Known here, not by the cluster. */
    CONTEXTS,
    /** Names of files. */
    FILES,
    MEMBER_IDS,
    MEMBER_URLS,
    STORE_ADDRESSES,
    STORE_LABELS,
    LABEL_VALUES,
    /** The first of many. */
    REGIONS,
    KEYS,
    KEYSPACE_IDS,
    RULE_IDS,
    META_SERVICE_GROUPS,
    SERVICES,
    SAFEPOINT_SERVICES,
    VERSIONS,
    /** Of this moment. */
    TIMESTAMP,
    AN_HOUR_AGO,
    NOW;

    /** As {@code NamesCommand} takes it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Iterator<String> iterator() {
        return Collections.emptyIterator();
    }
}
