package org.pdtoolkit.units;

import java.util.Objects;
import java.util.function.Function;

/**
 * Caches the result of a pure function for its latest argument, such as a record that is read far
 * more often than it changes. Arguments and results must not be modified.
 *
 * <p>Thread-safe. Concurrent callers may each compute the result.
 */
public final class LastResult<A, R> {
    private record Call<A, R>(A argument, R result) {}

    private final Function<A, R> function;
    private volatile Call<A, R> last;

    public LastResult(Function<A, R> function) {
        this.function = function;
    }

    public R of(A argument) {
        Call<A, R> call = last;
        if (call == null || !Objects.equals(call.argument(), argument)) {
            call = new Call<>(argument, function.apply(argument));
            last = call;
        }
        return call.result();
    }
}
