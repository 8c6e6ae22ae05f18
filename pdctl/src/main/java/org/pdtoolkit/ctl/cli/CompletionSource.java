package org.pdtoolkit.ctl.cli;

import java.util.Collections;
import java.util.Iterator;
import java.util.Locale;

/**
 * A kind of tab-completion candidate that is looked up at run time, usually from the cluster. A
 * constant can be passed in place of a fixed list of candidates; it is only a marker, and its
 * iterator is empty.
 */
public enum CompletionSource implements Iterable<String> {
    MEMBERS,
    STORES,
    SCHEDULERS,
    SETTINGS,
    RULE_GROUPS,
    KEYSPACES,
    LABELS,
    /** Context names, read from the configuration file instead of the cluster. */
    CONTEXTS,
    /** Local file names. */
    FILES,
    MEMBER_IDS,
    MEMBER_URLS,
    STORE_ADDRESSES,
    STORE_LABELS,
    LABEL_VALUES,
    /** The ids of the first few regions. */
    REGIONS,
    KEYS,
    KEYSPACE_IDS,
    RULE_IDS,
    META_SERVICE_GROUPS,
    SERVICES,
    SAFEPOINT_SERVICES,
    VERSIONS,
    /** A TSO for the current time. */
    TIMESTAMP,
    AN_HOUR_AGO,
    NOW;

    /**
     * Returns the name of this source as an argument of the hidden {@code __names} command, which
     * the completion scripts call.
     */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Iterator<String> iterator() {
        return Collections.emptyIterator();
    }
}
