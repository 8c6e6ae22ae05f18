package org.pdtoolkit.server.observe;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.schedule.cluster.Failures;

/**
 * Logs and counts the non-fatal problems that scheduling reports: internal errors and invalid
 * metadata records.
 *
 * <p>Use only on the "regions" thread, except {@link #invalidRecords}, which is thread-safe.
 */
public final class FailureReporter implements Failures.Listener {
    private static final Logger LOG = LogManager.getLogger(FailureReporter.class);

    /** Invalid records beyond this number are counted but not logged. */
    private static final int LOGGED_MAX = 100;

    private final AtomicInteger invalidRecords = new AtomicInteger();

    @Override
    public void onFailure(String source, Throwable cause) {
        FailureLog.record(source, cause);
    }

    @Override
    public void onInvalidRecord(Failures.InvalidRecord record) {
        if (invalidRecords.incrementAndGet() <= LOGGED_MAX) {
            LOG.error(
                    "found an invalid metadata record in storage; run 'pdctl doctor' for"
                            + " repair advice: path={} blocks-scheduling={} reason={}",
                    record.path(),
                    record.blocksScheduling(),
                    record.reason());
        }
    }

    @Override
    public void onCorrected(Failures.InvalidRecord record) {
        invalidRecords.decrementAndGet();
    }

    /**
     * Resets the count of invalid records when this member steps down, because only the PD leader
     * reads the persisted metadata.
     */
    public void reset() {
        invalidRecords.set(0);
    }

    /** Returns how many persisted metadata records are marked invalid. */
    public int invalidRecords() {
        return invalidRecords.get();
    }
}
