package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.HotList;
import org.pdtoolkit.cluster.region.RegionStatistics.HotStore;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.schedule.hot.Traffic;

/**
 * Streams the hot peers and then the hot leaders to one client, a few stores at a time as it reads.
 * A store has up to 1,000 hot peers, and the whole list of a large cluster does not fit the heap.
 */
final class HotListPublisher extends ChunkPublisher {
    private static final int CHUNK_STORES = 4;

    private final RegionStatistics statistics;
    private final Traffic traffic;
    private final List<Long> storeIds;
    private final Function<HotStore, Object> format;
    private final GoJson.Parts parts = new GoJson.Parts();
    private final List<HotStore> fetched = new ArrayList<>();

    /** Counts through the stores twice. */
    private int position;

    /**
     * Creates a publisher.
     *
     * @param storeIds at least one store
     * @param writers the executor that serializes the chunks
     */
    HotListPublisher(
            RegionStatistics statistics,
            Traffic traffic,
            List<Long> storeIds,
            Function<HotStore, Object> format,
            Executor writers) {
        super(writers);
        this.statistics = statistics;
        this.traffic = traffic;
        // Go sorts the keys of a map as text.
        this.storeIds =
                storeIds.stream().sorted(Comparator.comparing(Long::toUnsignedString)).toList();
        this.format = format;
    }

    @Override
    CompletableFuture<?> fetch() {
        HotList list = new HotList(traffic, position >= storeIds.size());
        return statistics.forEachHotStore(list, nextStores(), fetched::add);
    }

    private List<Long> nextStores() {
        int from = position % storeIds.size();
        return storeIds.subList(from, Math.min(from + CHUNK_STORES, storeIds.size()));
    }

    @Override
    Chunk nextChunk() {
        ByteBuffer bytes = ByteBuffer.wrap(parts.next(this::write));
        fetched.clear();
        return new Chunk(List.of(bytes), position == 2 * storeIds.size());
    }

    private void write(JsonGenerator json) throws IOException {
        if (position == 0) {
            json.writeStartObject();
            json.writeObjectFieldStart("as_peer");
        }
        for (HotStore store : fetched) {
            json.writeFieldName(Long.toUnsignedString(store.storeId()));
            GoJson.value(json, format.apply(store));
        }
        position += nextStores().size();
        if (position == storeIds.size()) {
            json.writeEndObject();
            json.writeObjectFieldStart("as_leader");
        } else if (position == 2 * storeIds.size()) {
            json.writeEndObject();
            json.writeEndObject();
            json.writeRaw('\n');
        }
    }
}
