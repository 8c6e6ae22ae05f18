package org.pdtoolkit.ctl.cli;

import java.util.Collections;
import java.util.Iterator;
import java.util.Locale;

/**
 * A kind of tab-completion candidate that is looked up at run time, usually from the cluster. The
 * enum implements {@code Iterable} only so that a constant can be passed where a fixed list of
 * candidates is expected; its iterator is empty.
 */
public enum CompletionSource implements Iterable<String> {
    MEMBERS,
    LEARNERS,
    DATACENTRES,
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
    /** TiDB's tables, as {@code shop.orders}. */
    TABLES,
    /** TiDB's databases. */
    DATABASES,
    KEYSPACE_IDS,
    RULE_IDS,
    META_SERVICE_GROUPS,
    SERVICES,
    SAFEPOINT_SERVICES,
    VERSIONS,
    /** A TSO for the current time. */
    TIMESTAMP,
    NOW;

    /**
     * Returns the name of this source, such as {@code stores}. Completion scripts pass this name to
     * the hidden {@code __names} command to get the candidates.
     */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Iterator<String> iterator() {
        return Collections.emptyIterator();
    }
}
