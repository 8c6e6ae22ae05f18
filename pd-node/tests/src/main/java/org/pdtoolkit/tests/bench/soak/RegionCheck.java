package org.pdtoolkit.tests.bench.soak;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pdtoolkit.tools.simulator.StoreSimulator;
import org.pdtoolkit.wire.pdpb.Region;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;

/** Compares the PD leader's regions with those of the stores. */
final class RegionCheck {
    private static final int PAGE = 500;
    private static final long SETTLE_MILLIS = 1_000;

    private RegionCheck() {}

    /**
     * Stops scheduling, and waits until the leader's regions cover the key space without overlap
     * and have the stores' ranges, epochs, peers and leaders.
     *
     * @throws IllegalStateException with the first difference, if the regions never agree
     */
    static void awaitAgreement(SoakCluster cluster, StoreSimulator stores)
            throws InterruptedException {
        stores.ignoreCommands(true);
        Thread.sleep(SETTLE_MILLIS);
        awaitAgreement(cluster, stores::regions, () -> scan(cluster));
        stores.ignoreCommands(false);
    }

    /** A difference is not a failed call: PD lags behind the stores until a heartbeat arrives. */
    static void awaitAgreement(
            SoakCluster cluster, Supplier<List<Region>> ofStores, Supplier<List<Region>> ofPd) {
        cluster.awaitNoObstacle(
                "agreement between PD's regions and the stores'",
                () -> difference(ofStores.get(), ofPd.get()));
    }

    /** Retries each page by itself, because on a busy machine a scan outlasts a leader. */
    private static List<Region> scan(SoakCluster cluster) {
        List<Region> regions = new ArrayList<>();
        int before;
        do {
            before = regions.size();
            cluster.retry("page of regions", () -> regions.addAll(page(cluster, endKey(regions))));
        } while (regions.size() > before && !endKey(regions).isEmpty());
        return regions;
    }

    private static ByteString endKey(List<Region> regions) {
        return regions.isEmpty() ? ByteString.EMPTY : regions.getLast().getRegion().getEndKey();
    }

    private static List<Region> page(SoakCluster cluster, ByteString start) {
        ScanRegionsResponse page =
                cluster.pd()
                        .scanRegions(
                                ScanRegionsRequest.newBuilder()
                                        .setHeader(cluster.header())
                                        .setStartKey(start)
                                        .setLimit(PAGE)
                                        .build());
        SoakCluster.require(page.getHeader());
        return page.getRegionsList();
    }

    /** Describes the first gap, overlap or difference in PD's regions. */
    static Optional<String> difference(List<Region> ofStores, List<Region> ofPd) {
        ByteString end = ByteString.EMPTY;
        for (int i = 0; i < Math.min(ofStores.size(), ofPd.size()); i++) {
            Region actual = ofPd.get(i);
            Region expected = ofStores.get(i);
            if (!actual.getRegion().getStartKey().equals(end)) {
                return Optional.of("gap or overlap before " + oneLine(actual));
            }
            if (!actual.getRegion().equals(expected.getRegion())
                    || !actual.getLeader().equals(expected.getLeader())) {
                return Optional.of(
                        "PD has " + oneLine(actual) + ", the stores " + oneLine(expected));
            }
            end = actual.getRegion().getEndKey();
        }
        if (ofStores.size() != ofPd.size()) {
            return Optional.of("PD has " + ofPd.size() + " regions, the stores " + ofStores.size());
        }
        return end.isEmpty() ? Optional.empty() : Optional.of("gap after the last region");
    }

    private static String oneLine(Region region) {
        return TextFormat.printer().printToString(region).replaceAll("\\s+", " ");
    }
}
