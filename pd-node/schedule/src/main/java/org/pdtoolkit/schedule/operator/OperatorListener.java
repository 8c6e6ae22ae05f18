package org.pdtoolkit.schedule.operator;

/**
 * Receives operator events, for logs and metrics.
 *
 * <p>Called on the "regions" thread; implementations must not block.
 */
public interface OperatorListener {
    OperatorListener NONE = (operator, event) -> {};

    void onEvent(Operator operator, OperatorEvent event);

    /** Called when a step finishes, with the time since the previous step finished. */
    default void onStepFinished(Operator operator, Step step, long millis) {}

    /** Returns a listener that notifies this listener and then {@code other}. */
    default OperatorListener and(OperatorListener other) {
        OperatorListener one = this;
        return new OperatorListener() {
            @Override
            public void onEvent(Operator operator, OperatorEvent event) {
                one.onEvent(operator, event);
                other.onEvent(operator, event);
            }

            @Override
            public void onStepFinished(Operator operator, Step step, long millis) {
                one.onStepFinished(operator, step, millis);
                other.onStepFinished(operator, step, millis);
            }
        };
    }
}
