package org.pdtoolkit.ctl.model;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RegionApi.RegionInfo;
import org.pdtoolkit.api.RegionApi.Regions;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/** Reads regions from PD's JSON as the scheduler's {@link Region}s, in bounded memory. */
public final class RegionScan {
    /** The largest page that PD returns. */
    public static final int PAGE_REGIONS = 10_240;

    private RegionScan() {}

    /**
     * Passes all regions to {@code action} in key order. The scan is paged, because pd-server
     * builds each response in memory. Regions that merge between two pages overlap.
     */
    public static void all(PdClient client, Consumer<Region> action) {
        in(client, KeySpan.ALL, action);
    }

    /** Like {@link #all}, for the regions that overlap a span. */
    public static void in(PdClient client, KeySpan span, Consumer<Region> action) {
        List<Region> page = new ArrayList<>();
        Bytes from = span.start();
        do {
            client.read(
                    "get the regions",
                    page(new KeySpan(from, span.end())),
                    body -> {
                        page.clear();
                        parse(body, (region, count) -> page.add(region));
                    });
            page.forEach(action);
            Bytes end = page.isEmpty() ? Bytes.EMPTY : page.getLast().endKey();
            from = end.compareTo(from) > 0 && span.contains(end) ? end : Bytes.EMPTY;
        } while (!from.isEmpty());
    }

    /** Returns the route for the first page of the regions that overlap a span. */
    public static Route<Regions> page(KeySpan span) {
        return RegionApi.SCAN.query(
                "key="
                        + escaped(span.start())
                        + (span.end().isEmpty() ? "" : "&end_key=" + escaped(span.end()))
                        + "&limit="
                        + PAGE_REGIONS);
    }

    static String escaped(Bytes key) {
        return HexFormat.of().withPrefix("%").formatHex(key.toArray());
    }

    /** Passes each region with a peer on any of the stores to {@code action}, once. */
    public static void onStores(PdClient client, Collection<Long> stores, Consumer<Region> action) {
        Set<Long> seen = new HashSet<>();
        for (long store : stores) {
            String id = Long.toUnsignedString(store);
            client.read(
                    "get the regions of store " + id,
                    RegionApi.OF_STORE.at(id),
                    body ->
                            parse(
                                    body,
                                    (region, count) -> {
                                        if (seen.add(region.id())) {
                                            action.accept(region);
                                        }
                                    }));
        }
    }

    /** Reads one region, or returns {@code null} if PD does not know it. */
    public static Region byId(PdClient client, String id) {
        List<Region> found = list(client.call("get the region", RegionApi.BY_ID.at(id)).body());
        return found.isEmpty() || found.get(0).id() == 0 ? null : found.get(0);
    }

    /**
     * Returns whether a scanned region has a leader and a size, which only a heartbeat gives it.
     */
    public static boolean isReported(Region region) {
        return region.hasLeader() && region.sizeMib() > 0;
    }

    /** Parses a response that is a region list or a single region. */
    public static List<Region> list(String body) {
        // Wrap a single region, so that one parser serves both forms.
        return list(Body.of(body.contains("\"regions\"") ? body : RegionLists.json(List.of(body))));
    }

    /** Parses a region list. */
    public static List<Region> list(Body body) {
        List<Region> regions = new ArrayList<>();
        body.parse(in -> parse(in, (region, count) -> regions.add(region)));
        return regions;
    }

    /** Returns a key as PD's JSON has it, in upper-case hex. */
    public static String hex(Bytes key) {
        return HexFormat.of().withUpperCase().formatHex(key.toArray());
    }

    /**
     * Parses a region list.
     *
     * @param action takes each region and the number of regions that it represents, which is 1
     *     unless pd-node has grouped them by placement
     * @return the counts beside the list
     */
    public static Regions parse(InputStream body, ObjLongConsumer<Region> action)
            throws IOException {
        return RegionApi.stream(
                body,
                in -> {
                    RegionInfo region = ApiJson.read(RegionInfo.class, in);
                    action.accept(region.region(), Math.max(1, region.samePlacement()));
                    return true;
                });
    }
}
