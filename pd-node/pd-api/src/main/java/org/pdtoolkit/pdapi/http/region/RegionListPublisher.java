package org.pdtoolkit.pdapi.http.region;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.schedule.query.RegionQuery;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * Streams a list of regions as JSON, one chunk at a time as the client reads. The body for a
 * million regions is half a gigabyte.
 */
final class RegionListPublisher {
    private static final List<HttpField> FIELDS =
            List.of(new HttpField("Content-Type", "application/octet-stream"));

    private RegionListPublisher() {}

    /**
     * Returns a response that streams the given regions.
     *
     * @param regions the regions; a null element is written as an empty placeholder
     * @param published see {@link RegionReader#published}
     * @param writers the executor that serializes the chunks
     */
    static HttpReply reply(
            List<Region> regions, UnaryOperator<Region> published, Executor writers) {
        return reply("\"count\":" + regions.size(), regions.iterator(), published, writers);
    }

    /** Returns a response that streams the result of a query. */
    static HttpReply reply(RegionQuery.Result result, Executor writers) {
        String counts =
                "\"count\":%s,\"matched\":%s,\"unreported\":%s"
                        .formatted(result.regions().size(), result.matched(), result.unreported());
        return reply(counts, result.regions().iterator(), region -> region, writers);
    }

    /** Returns a response with all regions of a span, in key order. */
    static HttpReply all(RegionReader regions, KeySpan span, Executor writers) {
        return reply(
                "\"count\":" + regions.count(span),
                regions.iterator(span),
                regions::published,
                writers);
    }

    /** Returns a response with the totals of the regions in a span, by key prefix. */
    static HttpReply runs(RegionReader regions, KeySpan span, int prefixBytes, Executor writers) {
        Iterator<RegionRun> runs =
                RegionRun.all(regions.iterator(span), regions::reported, prefixBytes);
        return HttpReply.streamed(
                200,
                FIELDS,
                new JsonListPublisher<>(
                        "{\"ranges\":[",
                        runs,
                        (json, run) -> ApiJson.write(RegionApi.Run.of(run), json),
                        writers));
    }

    private static HttpReply reply(
            String counts,
            Iterator<Region> regions,
            UnaryOperator<Region> published,
            Executor writers) {
        String head = "{" + counts + ",\"regions\":[";
        return HttpReply.streamed(
                200,
                FIELDS,
                new JsonListPublisher<>(
                        head,
                        regions,
                        (json, region) -> RegionJson.write(json, published.apply(region)),
                        writers));
    }
}
