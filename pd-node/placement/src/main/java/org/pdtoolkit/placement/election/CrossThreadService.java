package org.pdtoolkit.placement.election;

import java.util.function.Consumer;
import org.pdtoolkit.placement.OwnerExecutor;

/**
 * Adapts a service that runs on another thread by posting its callback to the owner thread.
 *
 * <p>Thread: owner.
 *
 * @param duty the service; is called on the owner thread and may complete on any thread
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
}
