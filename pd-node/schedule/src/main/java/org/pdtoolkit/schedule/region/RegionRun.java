package org.pdtoolkit.schedule.region;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;

/**
 * The totals of adjacent regions whose keys have a common prefix, such as that of a table.
 *
 * @param unreported the number of regions without a heartbeat, whose size and load are unknown
 * @param write bytes per second, by each region's last heartbeat
 * @param read bytes per second
 */
public record RegionRun(
        KeySpan span,
        long regions,
        long unreported,
        long sizeMib,
        long keys,
        long write,
        long read) {
    /** TiKV's default heartbeat interval. PD's HTTP API does not show the actual one. */
    private static final long INTERVAL_SECONDS_DEFAULT = 60;

    /** Returns the run of one region. */
    public static RegionRun of(Region region, boolean reported) {
        RegionFlow flow = region.flow();
        long seconds =
                flow.intervalSeconds() > 0 ? flow.intervalSeconds() : INTERVAL_SECONDS_DEFAULT;
        return new RegionRun(
                region.span(),
                1,
                reported ? 0 : 1,
                flow.sizeMib(),
                flow.keys(),
                flow.writtenBytes() / seconds,
                flow.readBytes() / seconds);
    }

    /**
     * Returns this run extended by the next one, or null if the two are not adjacent or their keys
     * differ within the first {@code prefixBytes}.
     */
    public RegionRun join(RegionRun next, int prefixBytes) {
        Bytes start = span.start();
        Bytes end = next.span.end();
        if (start.size() < prefixBytes
                || end.size() < prefixBytes
                || !span.end().equals(next.span.start())) {
            return null;
        }
        for (int i = 0; i < prefixBytes; i++) {
            if (start.at(i) != end.at(i)) {
                return null;
            }
        }
        return new RegionRun(
                new KeySpan(start, end),
                regions + next.regions,
                unreported + next.unreported,
                sizeMib + next.sizeMib,
                keys + next.keys,
                write + next.write,
                read + next.read);
    }

    /** Returns the runs of regions that are in key order, and computes them on demand. */
    public static Iterator<RegionRun> all(
            Iterator<Region> regions, Predicate<Region> reported, int prefixBytes) {
        return new Iterator<>() {
            private RegionRun ahead;

            @Override
            public boolean hasNext() {
                return ahead != null || regions.hasNext();
            }

            @Override
            public RegionRun next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                RegionRun run = ahead == null ? single() : ahead;
                while (regions.hasNext()) {
                    ahead = single();
                    RegionRun joined = run.join(ahead, prefixBytes);
                    if (joined == null) {
                        return run;
                    }
                    run = joined;
                }
                ahead = null;
                return run;
            }

            private RegionRun single() {
                Region region = regions.next();
                return of(region, reported.test(region));
            }
        };
    }
}
