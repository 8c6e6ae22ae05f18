package org.pdtoolkit.pdapi.http.rule;

import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpResponses;

/**
 * Renders large lists of rules outside the "regions" thread, so that heartbeats are not delayed.
 */
final class Listings {
    private Listings() {}

    /** Builds a JSON response from an immutable snapshot, on the {@code readers} executor. */
    static <T> CompletionStage<HttpReply> render(
            CompletionStage<T> snapshot, Function<T, Object> view, Executor readers) {
        return snapshot.thenApplyAsync(
                value -> HttpResponses.tree(200, view.apply(value)), readers);
    }

    /** Converts each item only when it is written, so that the JSON trees are not all in memory. */
    static <T, R> List<R> lazily(List<T> items, Function<T, R> toJson) {
        return new AbstractList<>() {
            @Override
            public R get(int index) {
                return toJson.apply(items.get(index));
            }

            @Override
            public int size() {
                return items.size();
            }
        };
    }
}
