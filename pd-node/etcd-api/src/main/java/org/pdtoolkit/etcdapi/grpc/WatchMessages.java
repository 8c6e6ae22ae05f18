package org.pdtoolkit.etcdapi.grpc;

import com.google.protobuf.ByteString;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.ResponseHeader;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.mvccpb.Event;

/** Converts between Watch messages and the store's types. Stateless and thread-safe. */
final class WatchMessages {
    /** The watch id in responses that do not refer to a specific watch. */
    static final long NO_WATCH = -1;

    private WatchMessages() {}

    /** Returns the range to watch. An empty key means the smallest possible key. */
    static KeyRange range(WatchCreateRequest create) {
        ByteString key = create.getKey();
        return new KeyRange(
                key.isEmpty() ? KeyRange.OPEN_END : Bytes.wrap(key.toByteArray()),
                Bytes.wrap(create.getRangeEnd().toByteArray()));
    }

    /** Converts a create request, ignoring unknown filters. */
    static WatchRequest request(WatchCreateRequest create, KeyRange range, long startRevision) {
        return new WatchRequest(
                range,
                startRevision,
                create.getPrevKv(),
                create.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
                create.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE));
    }

    static WatchResponse created(ResponseHeader header, long id) {
        return WatchResponse.newBuilder().setHeader(header).setWatchId(id).setCreated(true).build();
    }

    static WatchResponse notCreated(ResponseHeader header, String reason) {
        return WatchResponse.newBuilder()
                .setHeader(header)
                .setWatchId(NO_WATCH)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build();
    }

    static WatchResponse canceled(ResponseHeader header, long id) {
        return WatchResponse.newBuilder()
                .setHeader(header)
                .setWatchId(id)
                .setCanceled(true)
                .build();
    }

    static WatchResponse compacted(ResponseHeader header, long id, long compactRevision) {
        return WatchResponse.newBuilder()
                .setHeader(header)
                .setWatchId(id)
                .setCanceled(true)
                .setCompactRevision(compactRevision)
                .build();
    }

    static WatchResponse progress(ResponseHeader header, long id) {
        return WatchResponse.newBuilder().setHeader(header).setWatchId(id).build();
    }

    static WatchResponse events(
            ResponseHeader header, long id, Iterable<WatchListener.Event> events) {
        WatchResponse.Builder response =
                WatchResponse.newBuilder().setHeader(header).setWatchId(id);
        for (WatchListener.Event event : events) {
            response.addEvents(event(event));
        }
        return response.build();
    }

    private static Event event(WatchListener.Event event) {
        Event.Builder made =
                Event.newBuilder()
                        .setType(
                                switch (event.type()) {
                                    case PUT -> Event.EventType.PUT;
                                    case DELETE -> Event.EventType.DELETE;
                                })
                        .setKv(KvResponses.pair(event.pair()));
        if (event.previous() != null) {
            made.setPrevKv(KvResponses.pair(event.previous()));
        }
        return made.build();
    }
}
