package org.pdtoolkit.ctl.command.region;

import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Doc;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RegionApi.RegionInfo;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.keys.Memcomparable;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.units.GoDuration;

/**
 * {@code region invalid-tiflash-key}: finds regions whose end key is a TiDB row key with an extra
 * byte after the 8-byte row handle. TiFlash cannot read such a boundary; merging the region with
 * the next one removes it.
 */
final class TiflashKeys {
    private static final int LIMIT = 8_192;

    /**
     * The offset of the table id in a row key. A row key consists of "t", the 8-byte table id, "_r"
     * and the row handle.
     */
    private static final int TABLE = 1;

    private static final int MARK = 9;
    private static final int ROW_LENGTH = 20;

    private TiflashKeys() {}

    static CommandNode node() {
        return RegionCommand.withNoForward(
                        CommandNode.command(
                                        "invalid-tiflash-key",
                                        "Finds regions whose end key TiFlash cannot read.",
                                        TiflashKeys::run)
                                .readsBundle()
                                .schema(Scan.class))
                .option("--limit", "N", "regions per request; " + LIMIT + " is the default")
                .flag("--auto-fix", "merge each such region with the next one")
                .example("pdctl region invalid-tiflash-key");
    }

    private static void run(Invocation call) {
        long begin = System.nanoTime();
        String limit =
                call.option("--limit") == null
                        ? Integer.toString(LIMIT)
                        : RegionCommand.limit(call.option("--limit"));
        List<Result> results = new ArrayList<>();
        int count = 0;
        RegionInfo open = null;
        String from = "";
        do {
            byte[] key = HexFormat.of().parseHex(from);
            Route<RegionApi.Regions> page =
                    RegionApi.SCAN.query("key=" + Keys.urlEncode(key) + "&limit=" + limit);
            List<RegionInfo> regions =
                    Json.read(page, RegionCommand.get(call, page).body()).regions();
            for (RegionInfo region : regions) {
                if (open != null) {
                    results.add(result(call, open, region));
                }
                open = table(region) == null ? null : region;
                from = region.endKey();
            }
            count += regions.size();
            if (regions.isEmpty()) {
                break;
            }
        } while (!from.isEmpty());
        String took = GoDuration.formatNanos(System.nanoTime() - begin);
        call.show(View.body(Json.pretty(new Scan(count, took, results.size(), results))));
    }

    /**
     * Returns the table id if the region's end key is invalid for TiFlash, otherwise {@code null}.
     */
    private static Long table(RegionInfo region) {
        byte[] key = Memcomparable.decode(HexFormat.of().parseHex(region.endKey()));
        boolean cut =
                key != null
                        && key.length == ROW_LENGTH
                        && key[0] == 't'
                        && key[MARK] == '_'
                        && key[MARK + 1] == 'r'
                        && key[ROW_LENGTH - 1] != 0;
        return cut ? ByteBuffer.wrap(key).getLong(TABLE) ^ Long.MIN_VALUE : null;
    }

    private static Result result(Invocation call, RegionInfo region, RegionInfo next) {
        String status = "merge_skipped";
        String failure = null;
        if (call.flag("--auto-fix")) {
            Merge merge = new Merge("merge-region", region.id(), next.id());
            try {
                call.client().call("merge the regions", SchedulingApi.ADD_OPERATOR, merge);
                status = "merge_request_sent";
            } catch (CtlException e) {
                status = "merge_failed";
                failure = e.getMessage();
            }
        }
        return new Result(region.id(), region.endKey(), table(region), status, failure);
    }

    private record Merge(
            String name, @Unsigned long sourceRegionId, @Unsigned long targetRegionId) {}

    private record Scan(
            @Doc("the number of regions scanned") int scanCount,
            @Doc("such as 12.5ms") String scanDuration,
            int count,
            List<Result> results) {}

    private record Result(
            @Unsigned long regionId,
            @Doc("the region's end key in hex") String key,
            long tableId,
            @Doc(oneOf = "merge_skipped, merge_request_sent, merge_failed") String status,
            @Doc("why the merge failed") @Nullable String description) {}
}
