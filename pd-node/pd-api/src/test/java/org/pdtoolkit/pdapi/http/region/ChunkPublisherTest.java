package org.pdtoolkit.pdapi.http.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ChunkPublisherTest {
    private final Queue<String> unwritten = new ArrayDeque<>();
    private final List<String> received = new ArrayList<>();

    @Test
    void writesOnlyOnRequestAndSkipsEmptyChunks() {
        Flow.Subscription body = subscribe(Runnable::run, "a", "", "b", "");

        body.request(1);
        assertEquals(3, unwritten.size());
        body.request(1);
        assertEquals(List.of("a", "b"), received);
        body.request(1);
        body.request(1);
        assertEquals(List.of("a", "b", "complete"), received);
    }

    @Test
    void writesNothingForAClientThatHasLeft() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        Flow.Subscription body = subscribe(tasks::add, "a");

        body.request(1);
        body.cancel();
        tasks.remove().run();

        assertEquals(1, unwritten.size());
        assertEquals(List.of(), received);
    }

    @Test
    void aFailedChunkAbortsTheResponseOnce() {
        Flow.Subscription body = subscribe(Runnable::run);

        body.request(1);
        body.request(1);

        assertEquals(List.of("NoSuchElementException"), received);
    }

    @Test
    void aFullExecutorAbortsTheResponse() {
        Executor full =
                task -> {
                    throw new RejectedExecutionException();
                };

        subscribe(full, "a").request(1);

        assertEquals(List.of("RejectedExecutionException"), received);
    }

    private Flow.Subscription subscribe(Executor writers, String... chunks) {
        unwritten.addAll(List.of(chunks));
        ChunkPublisher publisher =
                new ChunkPublisher(writers) {
                    @Override
                    Chunk nextChunk() {
                        ByteBuffer bytes = UTF_8.encode(unwritten.remove());
                        return new Chunk(List.of(bytes), unwritten.isEmpty());
                    }
                };
        publisher.subscribe(new Client());
        return publisher;
    }

    private final class Client implements Flow.Subscriber<List<ByteBuffer>> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {}

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            buffers.forEach(buffer -> received.add(UTF_8.decode(buffer).toString()));
        }

        @Override
        public void onError(Throwable failure) {
            received.add(failure.getCause().getClass().getSimpleName());
        }

        @Override
        public void onComplete() {
            received.add("complete");
        }
    }
}
