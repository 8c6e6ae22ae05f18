package org.pdtoolkit.tests.bench.soak;

import java.util.Locale;

/** A resource of a member that is sampled during the run. */
enum Measure {
    /** Live heap after a full collection. */
    HEAP_MIB(4, false, 64, 100),
    /**
     * Live heap without the old region versions that are kept for followers. That buffer is
     * bounded, but fills and empties with leader changes, which would hide a leak.
     */
    NET_HEAP_MIB(4, true, 64, 100),
    /** Resident memory, which also shows a leak outside the heap. */
    RESIDENT_MIB(32, false, SoakCluster.HEAP_MIB + 256, 0),
    FILE_DESCRIPTORS(8, true, 200, 0),
    THREADS(6, true, 80, 0),
    /** The size of the data directory, which rises and falls with each compaction. */
    DATA_MIB(4, false, 32, 64),
    METRIC_SERIES(100, true, 5_000, 0);

    /** The largest growth that counts as flat. */
    final double tolerance;

    /** Whether growth is a violation even below the limit. */
    final boolean mustBeFlat;

    private final double base;
    private final double per100kRegions;

    Measure(double tolerance, boolean mustBeFlat, double base, double per100kRegions) {
        this.tolerance = tolerance;
        this.mustBeFlat = mustBeFlat;
        this.base = base;
        this.per100kRegions = per100kRegions;
    }

    /** Returns the value that no sample may exceed. */
    double limit(int regions) {
        return base + per100kRegions * regions / 100_000;
    }

    /** Returns the name in the CSV and JSON output. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
