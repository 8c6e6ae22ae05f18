package org.pdtoolkit.net.port;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSession;

/**
 * A response whose body the JDK's client no longer refers to.
 *
 * <p>A pooled connection keeps its first exchange reachable through the timer of its connect
 * timeout. Each connection to the leader could otherwise keep a list of all regions in a follower's
 * heap.
 */
record DetachedResponse<T>(HttpResponse<?> head, T body) implements HttpResponse<T> {
    /** Like {@link HttpClient#sendAsync}. Cancelling the future cancels the exchange too. */
    static <T> CompletableFuture<HttpResponse<T>> send(
            HttpClient client, HttpRequest request, BodyHandler<T> handler) {
        return client.sendAsync(request, info -> new Detaching<>(handler.apply(info)))
                .thenApply(sent -> new DetachedResponse<>(sent, sent.body().getAndSet(null)));
    }

    @Override
    public int statusCode() {
        return head.statusCode();
    }

    @Override
    public HttpRequest request() {
        return head.request();
    }

    /** Returns no response, because those before a redirect are not kept. */
    @Override
    public Optional<HttpResponse<T>> previousResponse() {
        return Optional.empty();
    }

    @Override
    public HttpHeaders headers() {
        return head.headers();
    }

    @Override
    public Optional<SSLSession> sslSession() {
        return head.sslSession();
    }

    @Override
    public URI uri() {
        return head.uri();
    }

    @Override
    public HttpClient.Version version() {
        return head.version();
    }

    /** Forgets the caller's subscriber at the end of the body, because that refers to the body. */
    private static final class Detaching<T> implements BodySubscriber<AtomicReference<T>> {
        private final AtomicReference<BodySubscriber<T>> subscriber;
        private final CompletionStage<AtomicReference<T>> body;

        Detaching(BodySubscriber<T> subscriber) {
            this.subscriber = new AtomicReference<>(subscriber);
            body = subscriber.getBody().thenApply(AtomicReference::new);
        }

        @Override
        public CompletionStage<AtomicReference<T>> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            Optional.ofNullable(subscriber.get()).ifPresent(to -> to.onSubscribe(subscription));
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            Optional.ofNullable(subscriber.get()).ifPresent(to -> to.onNext(buffers));
        }

        @Override
        public void onError(Throwable failure) {
            Optional.ofNullable(subscriber.getAndSet(null)).ifPresent(to -> to.onError(failure));
        }

        @Override
        public void onComplete() {
            Optional.ofNullable(subscriber.getAndSet(null)).ifPresent(BodySubscriber::onComplete);
        }
    }
}
