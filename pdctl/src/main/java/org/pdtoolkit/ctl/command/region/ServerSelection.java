package org.pdtoolkit.ctl.command.region;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.model.RegionLists.Listed;
import org.pdtoolkit.ctl.model.RegionQueries;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.KeySpan;

/** Fills a sorter with the regions that pd-node selects in some spans. Use an instance once. */
final class ServerSelection {
    private final RegionQueries queries;
    private final List<KeySpan> spans;
    private final RegionSorter sorter;
    private boolean complete = true;
    private long unreported;

    ServerSelection(RegionQueries queries, List<KeySpan> spans, RegionSorter sorter) {
        this.queries = queries;
        this.spans = spans;
        this.sorter = sorter;
    }

    /** Adds the top regions of each span. Returns false if the server lacks the route. */
    boolean rank(RegionMeasure measure, int limit) {
        // A region can overlap several spans.
        Set<Long> seen = new HashSet<>();
        for (KeySpan span : spans) {
            Optional<RegionQueries.Page> page = read(span, measure, limit + 1);
            if (page.isEmpty()) {
                return false;
            }
            List<Listed> regions = page.get().regions();
            add(regions.stream().filter(one -> seen.add(one.region().id())).toList());
            long unlisted = page.get().matched() - regions.size();
            if (regions.size() > limit && unlisted > 0) {
                sorter.skip(unlisted);
                complete &= spans.size() == 1;
            }
        }
        return true;
    }

    /**
     * Adds regions in key order, page by page. Returns false if the server lacks the route.
     *
     * @param limit no further page is read once there are more regions than this, and a page's
     *     worth
     * @param progress takes the size of each page
     */
    boolean list(long limit, IntConsumer progress) {
        Bytes reached = Bytes.EMPTY;
        for (KeySpan span : spans) {
            // The last region of one span can reach into the next one.
            reached = reached.compareTo(span.start()) > 0 ? reached : span.start();
            for (boolean more = true; more && span.contains(reached); ) {
                if (sorter.offered() > Math.max(limit, RegionScan.PAGE_REGIONS - 1)) {
                    complete = false;
                    return true;
                }
                Optional<RegionQueries.Page> page =
                        read(new KeySpan(reached, span.end()), null, RegionScan.PAGE_REGIONS);
                if (page.isEmpty()) {
                    return false;
                }
                List<Listed> regions = page.get().regions();
                add(regions);
                progress.accept(regions.size());
                more = regions.size() == RegionScan.PAGE_REGIONS;
                if (!regions.isEmpty()) {
                    reached = regions.getLast().region().endKey();
                    if (reached.isEmpty()) {
                        return true;
                    }
                }
            }
        }
        return true;
    }

    private Optional<RegionQueries.Page> read(KeySpan span, RegionMeasure measure, int limit) {
        Optional<RegionQueries.Page> page = queries.read(span, measure, limit);

        unreported += page.map(RegionQueries.Page::unreported).orElse(0L);
        return page;
    }

    private void add(List<Listed> regions) {
        regions.stream().filter(one -> sorter.offer(one.region())).forEach(sorter::add);
    }

    /** Returns whether the sorter has counted each matching region exactly once. */
    boolean isComplete() {
        return complete;
    }

    long unreported() {
        return unreported;
    }
}
