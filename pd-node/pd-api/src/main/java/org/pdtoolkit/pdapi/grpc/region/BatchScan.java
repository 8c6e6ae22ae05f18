package org.pdtoolkit.pdapi.grpc.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.KeyRange;

/**
 * Scans several key ranges and returns each region once.
 *
 * <p>Source: {@code BatchScanRegions} and {@code scanRegion} in PD's {@code pkg/core/region.go}.
 */
final class BatchScan {
    private BatchScan() {}

    /**
     * Returns the regions in the requested key ranges.
     *
     * @param spans the result of {@link #mergeRanges}
     * @throws ApiException if {@code contain_all_key_range} is set and the regions have a hole
     */
    static List<Region> run(
            RegionReader regions, List<KeySpan> spans, BatchScanRegionsRequest request) {
        int limit = request.getLimit();
        List<Region> found = new ArrayList<>();
        for (KeySpan span : spans) {
            List<Region> some = regions.scan(span, limit);
            if (request.getContainAllKeyRange()) {
                requireNoHoles(span, some, limit);
            }
            for (Region region : some) {
                boolean again = !found.isEmpty() && found.getLast().id() == region.id();
                if (!again) {
                    found.add(region);
                }
            }
            if (limit > 0 && found.size() >= limit) {
                return found.subList(0, limit);
            }
        }
        return found;
    }

    /**
     * Validates the ranges and merges adjacent ones.
     *
     * @throws ApiException if the ranges overlap or are out of order
     */
    static List<KeySpan> mergeRanges(List<KeyRange> ranges) {
        List<KeySpan> spans = new ArrayList<>();
        KeySpan before = null;
        for (KeyRange range : ranges) {
            Bytes start = RegionMessages.bytes(range.getStartKey());
            Bytes end = RegionMessages.bytes(range.getEndKey());
            if (before != null && start.compareTo(before.end()) < 0) {
                throw new ApiException(ClusterErrors.RANGES_OVERLAP);
            }
            if (!end.isEmpty() && start.compareTo(end) > 0) {
                throw new ApiException(ClusterErrors.RANGE_BACKWARDS);
            }
            before = new KeySpan(start, end);
            int last = spans.size() - 1;
            if (last >= 0 && spans.get(last).end().equals(start)) {
                spans.set(last, new KeySpan(spans.get(last).start(), end));
            } else {
                spans.add(before);
            }
        }
        return spans;
    }

    private static void requireNoHoles(KeySpan span, List<Region> found, int limit) {
        Bytes lastStart = Bytes.EMPTY;
        Bytes lastEnd = span.start();
        for (Region region : found) {
            if (!lastEnd.isEmpty() && region.startKey().compareTo(lastEnd) > 0) {
                throw new ApiException(
                        ClusterErrors.HOLE_BETWEEN_REGIONS,
                        span.start().toHex(),
                        span.end().toHex(),
                        lastStart.toHex(),
                        lastEnd.toHex(),
                        region.startKey().toHex(),
                        region.endKey().toHex());
            }
            lastStart = region.startKey();
            lastEnd = region.endKey();
        }
        boolean cutShort = limit > 0 && found.size() >= limit;
        if (!cutShort
                && !span.end().isEmpty()
                && !lastEnd.isEmpty()
                && lastEnd.compareTo(span.end()) < 0) {
            throw new ApiException(
                    ClusterErrors.HOLE_AFTER_REGIONS,
                    span.start().toHex(),
                    span.end().toHex(),
                    lastStart.toHex(),
                    lastEnd.toHex());
        }
    }
}
