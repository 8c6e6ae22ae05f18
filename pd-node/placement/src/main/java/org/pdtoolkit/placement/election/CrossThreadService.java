package org.pdtoolkit.placement.election;

import java.util.function.Consumer;
import org.pdtoolkit.placement.OwnerExecutor;

/**
 * Adapts a {@link LeaderService} that runs on another thread, by posting its completion callback to
 * the "cluster" thread.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 *
 * @param delegate the wrapped service, which is called on the "cluster" thread and may complete on
 *     any thread
 */
public record CrossThreadService(LeaderService delegate, OwnerExecutor owner)
        implements LeaderService {
    @Override
    public String name() {
        return delegate.name();
    }

    @Override
    public void startTerm(LeaderTerm term, Consumer<String> done) {
        delegate.startTerm(term, reason -> owner.execute(() -> done.accept(reason)));
    }

    @Override
    public void endTerm() {
        delegate.endTerm();
    }

    @Override
    public boolean isLoadingRegions() {
        return delegate.isLoadingRegions();
    }
}
