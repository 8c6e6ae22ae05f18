package org.pdtoolkit.placement.election;

import java.util.function.Consumer;
import org.pdtoolkit.placement.Owner;

/**
 * Adapts a service that runs on another thread by posting its callback to the owner thread.
 *
 * <p>Thread: owner.
 *
 * @param duty the service; is called on the owner thread and may complete on any thread
 */
public record DutyElsewhere(Duty duty, Owner owner) implements Duty {
    @Override
    public String name() {
        return duty.name();
    }

    @Override
    public void enter(Term term, Consumer<String> done) {
        duty.enter(term, reason -> owner.execute(() -> done.accept(reason)));
    }

    @Override
    public void leave() {
        duty.leave();
    }
}
