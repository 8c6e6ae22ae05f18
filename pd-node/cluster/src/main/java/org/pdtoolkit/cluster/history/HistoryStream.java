package org.pdtoolkit.cluster.history;

import java.util.Locale;

/**
 * The streams of the {@link History}. Each has a fixed share of the size limit, so a storm in one
 * stream never evicts the records of another.
 */
public enum HistoryStream {
    /** Rare events, such as store state changes and lost quorums. */
    EVENTS(5),
    /** Frequent events: operators, splits and merges. */
    REGION_EVENTS(40),
    /** Samples of the hot peers. */
    HOT_REGIONS(35),
    /** Key heat at a high resolution. */
    HEAT_FINE(10),
    /** Key heat at a low resolution. */
    HEAT_COARSE(10);

    private final int percent;

    HistoryStream(int percent) {
        this.percent = percent;
    }

    /** Returns this stream's part of a total size. */
    public long share(long totalBytes) {
        return totalBytes / 100 * percent;
    }

    /** Returns the name used in file names, metrics and responses, such as "hot-regions". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
