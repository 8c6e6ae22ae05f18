package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.HotList;
import org.pdtoolkit.cluster.region.RegionStatistics.HotStore;
import org.pdtoolkit.net.port.FiniteBody;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.schedule.hot.Traffic;

/**
 * Streams the hot peers and then the hot leaders to one client, a store at a time as it reads. A
 * store has up to 1,000 hot peers, and the whole list of a large cluster does not fit the heap.
 */
final class HotListPublisher implements FiniteBody, Flow.Subscription {
    private final RegionStatistics statistics;
    private final Traffic traffic;
    private final List<Long> storeIds;
    private final Function<HotStore, Object> format;
    private final Executor writers;
    private final GoJson.Parts parts = new GoJson.Parts();
    private Flow.Subscriber<? super List<ByteBuffer>> client;

    /** Counts through the stores twice. The server requests one chunk at a time. */
    private int position;

    private volatile boolean ended;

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
        this.statistics = statistics;
        this.traffic = traffic;
        // Go sorts the keys of a map as text.
        this.storeIds =
                storeIds.stream().sorted(Comparator.comparing(Long::toUnsignedString)).toList();
        this.format = format;
        this.writers = writers;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super List<ByteBuffer>> subscriber) {
        client = subscriber;
        subscriber.onSubscribe(this);
    }

    @Override
    public void request(long n) {
        if (ended) {
            return;
        }
        List<HotStore> found = new ArrayList<>();
        HotList list = new HotList(traffic, position >= storeIds.size());
        List<Long> store = List.of(storeIds.get(position % storeIds.size()));
        CompletableFuture<Void> unused =
                statistics
                        .forEachHotStore(list, store, found::add)
                        .thenRunAsync(() -> send(found), writers)
                        .exceptionally(
                                failure -> {
                                    ended = true;
                                    client.onError(failure);
                                    return null;
                                });
    }

    private void send(List<HotStore> stores) {
        byte[] chunk = parts.next(json -> write(json, stores));
        boolean last = position == 2 * storeIds.size();
        if (last) {
            ended = true;
        }
        if (chunk.length == 0) {
            // An empty chunk would end the body.
            request(1);
            return;
        }
        client.onNext(List.of(ByteBuffer.wrap(chunk)));
        if (last) {
            client.onComplete();
        }
    }

    private void write(JsonGenerator json, List<HotStore> stores) throws IOException {
        if (position == 0) {
            json.writeStartObject();
            json.writeObjectFieldStart("as_peer");
        }
        for (HotStore store : stores) {
            json.writeFieldName(Long.toUnsignedString(store.storeId()));
            GoJson.value(json, format.apply(store));
        }
        position++;
        if (position == storeIds.size()) {
            json.writeEndObject();
            json.writeObjectFieldStart("as_leader");
        } else if (position == 2 * storeIds.size()) {
            json.writeEndObject();
            json.writeEndObject();
            json.writeRaw('\n');
        }
    }

    @Override
    public void cancel() {
        ended = true;
    }
}
