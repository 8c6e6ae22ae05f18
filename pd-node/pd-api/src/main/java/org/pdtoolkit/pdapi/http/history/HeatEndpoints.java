package org.pdtoolkit.pdapi.http.history;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.heat.HeatHistory;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Serves {@code GET /pd/api/v1/history/heat}: the load by key range that this member sampled while
 * it was the PD leader. It needs neither a leader nor a quorum. All parameters are optional.
 *
 * <pre>
 * since, until          Unix milliseconds; samples that overlap this period
 * start_key, end_key    hex; ranges that overlap this range
 * step                  milliseconds; merges the samples within each step to their peak
 *
 * {"member": "pd1", "now": 1700000069000, "keys": ["", "7480"],
 *  "samples": [{"since": 1700000000000, "until": 1700000060000,
 *               "ranges": [[0, 12, 2048, 0, 1], [1, 1, 8388608, 512, 1]]}],
 *  "periods": [...], "gaps": [...]}
 * </pre>
 *
 * <p>A range is the index of its start key in {@code keys}, and then the fields of {@link
 * HeatRange}: regions, write, read, and 1 if it is complete. {@link HeatHistory} limits the number
 * of samples, and {@link EventEndpoints} describes {@code periods} and {@code gaps}.
 */
public final class HeatEndpoints implements HttpEndpoints {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final long STEP_MILLIS_MAX = 366 * 86_400_000L;

    private final String member;
    private final HeatHistory history;
    private final BackgroundPool queries;
    private final LongSupplier wallMillis;

    public HeatEndpoints(
            String member, HeatHistory history, BackgroundPool queries, LongSupplier wallMillis) {
        this.member = member;
        this.history = history;
        this.queries = queries;
        this.wallMillis = wallMillis;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, () -> true).addUnchecked(HistoryApi.HEAT, this::heat);
    }

    private CompletionStage<HttpReply> heat(HttpCall call, List<String> variables) {
        HistoryParameters given = new HistoryParameters(call);
        long since = given.since();
        long until = given.until();
        KeySpan keys = new KeySpan(key(given, "start_key"), key(given, "end_key"));
        long step =
                given.value("step", "1 ms to 366 days, in milliseconds", HeatEndpoints::step, 1L);
        return queries.submit(() -> {
            HeatHistory.Result result = history.read(since, until, keys, step);
            return HttpReply.of(
                    200,
                    HttpResponses.JSON,
                    GoJson.compact(json -> ApiJson.write(response(result), json)));
        });
    }

    private static long step(String text) {
        long millis = Long.parseLong(text);
        if (millis < 1 || millis > STEP_MILLIS_MAX) {
            throw new IllegalArgumentException();
        }
        return millis;
    }

    private static Bytes key(HistoryParameters given, String name) {
        return given.value(name, "a key in hex", hex -> Bytes.wrap(HEX.parseHex(hex)), Bytes.EMPTY);
    }

    private HistoryApi.Heat response(HeatHistory.Result result) {
        return HistoryApi.Heat.of(
                member,
                wallMillis.getAsLong(),
                result.samples(),
                result.coverage().apiPeriods(),
                result.coverage().apiGaps());
    }
}
