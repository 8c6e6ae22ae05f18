package org.pdtoolkit.placement;

/** Receives placement events for logging. Called on the "cluster" thread; must not block. */
@FunctionalInterface
public interface EventSink {
    void accept(PlacementEvent event);
}
