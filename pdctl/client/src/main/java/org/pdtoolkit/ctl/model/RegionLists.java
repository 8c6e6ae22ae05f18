package org.pdtoolkit.ctl.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RegionApi.Regions;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Selects regions from PD's lists as they arrive, each with the JSON that PD has sent for it.
 *
 * @param local whether a follower may respond instead of the leader
 */
public record RegionLists(PdClient client, boolean local) {
    /** A region and its compact JSON, which may have fields that {@link Region} lacks. */
    public record Listed(Region region, String json) {}

    /** Takes the selected regions of one page, and returns whether to read the next. */
    public interface PageReader {
        boolean read(List<Listed> selected, int examined);
    }

    /** Streams the body of a list. A retry on another member calls the reader again. */
    public void body(Route<?> route, BodyReader reader) {
        Request request = new Request("get the regions", route);
        client.read(local ? request.local() : request, reader);
    }

    /** Returns the body of a list, or {@code null} if it has more than {@code bytesMax}. */
    public Body download(Route<?> route, long bytesMax) {
        Body[] body = new Body[1];
        body(route, in -> body[0] = Body.read(in, bytesMax));
        return body[0];
    }

    /** Returns the number of all regions, or -1 if it is unknown. */
    public long count() {
        return Cancellation.orElse(
                () ->
                        (local
                                        ? client.getLocal("get the regions", RegionApi.COUNT)
                                        : client.get("get the regions", RegionApi.COUNT))
                                .count(),
                -1L);
    }

    /**
     * Passes the wanted regions of a list to {@code action}; after a retry, some of them again.
     *
     * @return how many regions the list lacks, which only a debug bundle leaves out
     */
    public long read(Route<?> route, Predicate<Region> wanted, Consumer<Listed> action) {
        long[] missing = {0};
        body(
                route,
                body -> {
                    missing[0] = 0;
                    long count =
                            select(
                                            body,
                                            region -> {
                                                missing[0]--;
                                                return wanted.test(region);
                                            },
                                            action)
                                    .count();
                    missing[0] += count;
                });
        return Math.max(0, missing[0]);
    }

    /** Reads the regions that overlap some spans, page by page and in key order. */
    public void pages(List<KeySpan> spans, Predicate<Region> wanted, PageReader reader) {
        Bytes reached = Bytes.EMPTY;
        for (KeySpan span : spans) {
            // The last region of one range can reach into the next one.
            reached = reached.compareTo(span.start()) > 0 ? reached : span.start();
            while (span.contains(reached)) {
                List<Listed> selected = new ArrayList<>();
                List<Bytes> ends = new ArrayList<>();
                body(
                        RegionScan.page(new KeySpan(reached, span.end())),
                        body -> {
                            selected.clear();
                            ends.clear();
                            select(
                                    body,
                                    region -> ends.add(region.endKey()) && wanted.test(region),
                                    selected::add);
                        });
                Bytes end = ends.isEmpty() ? reached : ends.getLast();
                Bytes next = end.compareTo(reached) > 0 ? end : span.end();
                if (!reader.read(selected, ends.size())
                        || next.isEmpty()
                        || (end.isEmpty() && !ends.isEmpty())) {
                    return;
                }
                reached = next;
            }
        }
    }

    /** Parses a list, and returns the numbers beside it as {@link RegionScan#parse} does. */
    public static Regions select(
            InputStream body, Predicate<Region> wanted, Consumer<Listed> action)
            throws IOException {
        Window window = new Window(body);
        return RegionApi.stream(
                window,
                in -> {
                    window.keepFrom(in.currentTokenLocation().getByteOffset());
                    Region region = ApiJson.read(RegionApi.RegionInfo.class, in).region();
                    if (wanted.test(region)) {
                        String json =
                                window.textUntil(in.currentTokenLocation().getByteOffset() + 1);
                        // Older releases of PD indent their lists.
                        action.accept(
                                new Listed(
                                        region,
                                        json.indexOf('\n') < 0
                                                ? json
                                                : Json.compact(Json.parse(json))));
                    }
                    return true;
                });
    }

    /** Returns a list with only the wanted regions. */
    public static Body filtered(Body list, Predicate<Region> wanted) {
        List<String> kept = new ArrayList<>();
        list.parse(in -> select(in, wanted, listed -> kept.add(listed.json())));
        return Body.of(json(kept));
    }

    /** Returns a list in PD's form. */
    public static String json(List<String> regions) {
        return "{\"count\":" + regions.size() + ",\"regions\":[" + String.join(",", regions) + "]}";
    }

    /** Keeps the bytes that the parser has read since the start of the current region. */
    private static final class Window extends InputStream {
        private final InputStream in;
        private byte[] kept = new byte[1 << 16];
        private long offset;
        private int from;
        private int until;

        Window(InputStream in) {
            this.in = in;
        }

        void keepFrom(long position) {
            from = (int) (position - offset);
        }

        String textUntil(long position) {
            return new String(kept, from, (int) (position - offset) - from, StandardCharsets.UTF_8);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int at, int length) throws IOException {
            int count = in.read(bytes, at, length);
            if (count > kept.length - until) {
                int size = until - from;
                byte[] target =
                        size + count > kept.length / 2 ? new byte[2 * (size + count)] : kept;
                System.arraycopy(kept, from, target, 0, size);
                kept = target;
                offset += from;
                from = 0;
                until = size;
            }
            if (count > 0) {
                System.arraycopy(bytes, at, kept, until, count);
                until += count;
            }
            return count;
        }
    }
}
