package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.RangeStreamResponse;

/**
 * Streams a range in chunks. All chunks are read at the revision of the first. Only the last chunk
 * has the header, {@code more} and {@code count}. A chunk is read only when the client is ready, so
 * chunks do not accumulate for a slow client.
 *
 * <p>Runs on one read pool thread at a time. The flags shared with the event loop are guarded by
 * this object.
 */
final class RangeStreamCall {
    private static final int FIRST_CHUNK_KEYS = 10;
    private static final Bytes SUCCESSOR = KeyRange.OPEN_END;

    private final ReadPool reads;
    private final ResponseHeaders headers;
    private final ServerCallStreamObserver<RangeStreamResponse> client;
    private final Op.Range whole;
    private final long limit;
    private final int chunkBytes;

    private Bytes from;
    private long revision;
    private long shownRevision;
    private long sent;
    private long chunkKeys = FIRST_CHUNK_KEYS;

    private boolean reading;
    private boolean ended;

    /**
     * Creates the call.
     *
     * @param whole the complete range, in key order and without filters
     * @param chunkBytes target size of the chunks after the first
     */
    RangeStreamCall(
            ReadPool reads,
            ResponseHeaders headers,
            ServerCallStreamObserver<RangeStreamResponse> client,
            Op.Range whole,
            int chunkBytes) {
        this.reads = reads;
        this.headers = headers;
        this.client = client;
        this.whole = whole;
        this.limit = whole.limit() <= 0 ? Long.MAX_VALUE : whole.limit();
        this.chunkBytes = chunkBytes;
        this.from = whole.range().key();
        this.revision = Math.max(0, whole.revision());
    }

    void start() {
        client.setOnCancelHandler(this::end);
        client.setOnReadyHandler(this::readNextChunk);
        readNextChunk();
    }

    private synchronized void end() {
        ended = true;
    }

    /** Reads the next chunk, unless a read is in progress or the client is not ready. */
    private synchronized void readNextChunk() {
        if (reading || ended || !client.isReady()) {
            return;
        }
        reading = true;
        CompletableFuture<OpResult.Range> chunk = reads.range(nextRange());
        chunk.whenComplete(this::onChunk);
    }

    private Op.Range nextRange() {
        boolean first = sent == 0 && shownRevision == 0;
        return new Op.Range(
                new KeyRange(from, whole.range().end()),
                revision,
                whole.countOnly() ? 0 : Math.min(chunkKeys, limit - sent),
                Op.SortTarget.KEY,
                Op.SortOrder.NONE,
                whole.keysOnly(),
                whole.countOnly(),
                0,
                0,
                0,
                0,
                // Only the first chunk needs a linearizable read. Later chunks use its revision,
                // which this member has already applied.
                !first || whole.serializable());
    }

    private void onChunk(OpResult.Range chunk, Throwable failure) {
        if (failure != null) {
            finish(() -> EtcdResponses.fail(client, failure));
            return;
        }
        if (shownRevision == 0) {
            shownRevision = chunk.revision();
            revision = revision == 0 ? shownRevision : revision;
        }
        long before = sent;
        sent += chunk.pairs().size();
        RangeResponse.Builder response = RangeResponse.newBuilder();
        for (KeyValue pair : chunk.pairs()) {
            response.addKvs(KvResponses.pair(pair));
        }
        if (!chunk.more() || sent >= limit) {
            // Compute the total count as the number of keys already sent plus chunk.count(). The
            // latter counts all remaining keys in the range, regardless of the chunk's limit.
            response.setHeader(headers.at(shownRevision))
                    .setMore(chunk.more())
                    .setCount(before + chunk.count());
            finish(() -> {
                client.onNext(wrap(response.build()));
                client.onCompleted();
            });
            return;
        }
        from = chunk.pairs().getLast().key().concat(SUCCESSOR);
        RangeResponse message = response.build();
        adjust(message.getSerializedSize());
        client.onNext(wrap(message));
        synchronized (this) {
            reading = false;
        }
        readNextChunk();
    }

    private void finish(Runnable last) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        last.run();
    }

    /**
     * Doubles or halves the number of keys per chunk if the last chunk was far from the target
     * size.
     */
    private void adjust(int bytes) {
        if (bytes < chunkBytes / 2) {
            chunkKeys *= 2;
        } else if (bytes > 2L * chunkBytes) {
            chunkKeys = Math.max(1, chunkKeys / 2);
        }
    }

    static RangeStreamResponse wrap(RangeResponse response) {
        return RangeStreamResponse.newBuilder().setRangeResponse(response).build();
    }
}
