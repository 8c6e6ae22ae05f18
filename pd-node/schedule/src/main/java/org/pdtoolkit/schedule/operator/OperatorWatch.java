package org.pdtoolkit.schedule.operator;

/**
 * Receives operator events, for logs and metrics.
 *
 * <p>Thread: called by the thread that owns the cluster; must not block.
 */
public interface OperatorWatch {
    OperatorWatch NONE = (operator, event) -> {};

    void happened(Operator operator, OperatorEvent event);

    /** Called when a step finishes, with the time since the previous step finished. */
    default void finished(Operator operator, Step step, long millis) {}

    /** Returns a listener that notifies this listener and then {@code other}. */
    default OperatorWatch and(OperatorWatch other) {
        OperatorWatch one = this;
        return new OperatorWatch() {
            @Override
            public void happened(Operator operator, OperatorEvent event) {
                one.happened(operator, event);
                other.happened(operator, event);
            }

            @Override
            public void finished(Operator operator, Step step, long millis) {
                one.finished(operator, step, millis);
                other.finished(operator, step, millis);
            }
        };
    }
}
