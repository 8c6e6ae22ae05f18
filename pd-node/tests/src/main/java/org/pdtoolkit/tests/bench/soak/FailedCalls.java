package org.pdtoolkit.tests.bench.soak;

import org.pdtoolkit.tests.process.PdEndpoints;

/**
 * Counts failed calls. A failure is a violation unless the call overlapped a fault, which lasts
 * until the cluster has recovered. The start of the cluster counts as a fault.
 *
 * <p>Thread-safe.
 */
final class FailedCalls implements PdEndpoints.FailureListener {
    private final Violations violations;
    private boolean faulty = true;
    private boolean planned;
    private long plannedAt;
    private long recoveredAt;
    private long calmNanos;
    private long count;

    FailedCalls(Violations violations) {
        this.violations = violations;
    }

    synchronized void faultBegins() {
        calmNanos = calmNanos();
        faulty = true;
    }

    /**
     * Marks the current fault as a planned change of leader, in which no HTTP request may fail,
     * except that {@code /health} may report the missing leader.
     */
    synchronized void faultIsPlanned() {
        planned = true;
        plannedAt = System.nanoTime();
    }

    synchronized void recovered() {
        planned = false;
        faulty = false;
        recoveredAt = System.nanoTime();
    }

    @Override
    public synchronized void onFailure(String call, long startNanos, String error) {
        count++;
        if (!faulty && startNanos - recoveredAt > 0) {
            violations.add(call + " failed without a fault: " + error);
        } else if (planned
                && startNanos - plannedAt > 0
                && call.equals(HttpLoad.NAME)
                && !HttpLoad.isHealthWithoutLeader(error)) {
            violations.add(call + " failed during a leader transfer: " + error);
        }
    }

    synchronized long count() {
        return count;
    }

    /** Returns the time during which no call was allowed to fail. */
    synchronized long calmNanos() {
        return calmNanos + (faulty ? 0 : System.nanoTime() - recoveredAt);
    }
}
