package org.pdtoolkit.placement;

/** Receives placement events for logging. Thread: the owner thread; must not block. */
@FunctionalInterface
public interface EventSink {
    void accept(PlacementEvent event);
}
