package org.pdtoolkit.ctl.command.migrate;

import java.util.List;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.LeaderRpc;

/** Finds the keys that a client with an empty region cache cannot route. */
final class Routes {
    static final String COMPLETE = "every key has a region with a leader";
    static final String NEXT_STEP =
            "the stores report each region within a minute; check them with 'pdctl store'";

    /** Few enough for pdctl's heap with keys of 4 KiB, of which a page has four per region. */
    private static final int PAGE_REGIONS = 2_000;

    /**
     * The result of a scan.
     *
     * @param missing the keys without a route
     * @param keyBytes the total size of the regions' keys; a key at which two meet counts once
     */
    record Scan(KeyRanges missing, long keyBytes) {}

    private Routes() {}

    /** Returns the message for keys without a route. */
    static String describe(KeyRanges missing) {
        return "no region with a leader is known for " + missing;
    }

    /** Returns the keys without a route. A cluster that no store has bootstrapped has none. */
    static KeyRanges missing(LiveCluster cluster) {
        return scan(cluster).missing();
    }

    /** Scans all regions. */
    static Scan scan(LiveCluster cluster) {
        return !cluster.serves(StoreApi.STORES)
                ? new Scan(KeyRanges.all(), 0)
                : scan(cluster.client(), KeyRanges.all());
    }

    /** Returns those of the wanted keys for which the PD leader has no region with a leader. */
    static KeyRanges missing(PdClient client, KeyRanges wanted) {
        return wanted.isEmpty() ? wanted : scan(client, wanted).missing();
    }

    private static Scan scan(PdClient client, KeyRanges wanted) {
        long keyBytes = 0;
        KeyRanges routed = new KeyRanges();
        String reached = wanted.start();
        while (reached.compareTo(wanted.end()) < 0) {
            String from = reached;
            ProtoMessage request = new ProtoMessage().with(2, KeyRanges.bytes(from));
            request.with(3, PAGE_REGIONS).with(4, KeyRanges.bytes(wanted.end()));
            ProtoMessage page = LeaderRpc.call(client, "scan the regions", "ScanRegions", request);
            List<ProtoMessage> regions = page.messages(2);
            List<ProtoMessage> leaders = page.messages(3);
            for (int i = 0; i < regions.size(); i++) {
                String start = KeyRanges.hex(regions.get(i).blob(2));
                String end = KeyRanges.endKey(KeyRanges.hex(regions.get(i).blob(3)));
                if (i < leaders.size() && leaders.get(i).number(1) != 0) {
                    routed.add(KeyRanges.max(start, reached), end);
                }
                keyBytes += start.equals(reached) ? 0 : regions.get(i).blob(2).length;
                keyBytes += regions.get(i).blob(3).length;
                reached = KeyRanges.max(reached, end);
            }
            if (reached.equals(from)) {
                break;
            }
        }
        return new Scan(wanted.without(routed), keyBytes);
    }
}
