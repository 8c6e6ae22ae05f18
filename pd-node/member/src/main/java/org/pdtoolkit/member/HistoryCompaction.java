package org.pdtoolkit.member;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.loop.KvService;
import org.pdtoolkit.member.loop.StoreQuota;
import org.pdtoolkit.member.start.CompactionPolicy;

/** Proposes the scheduled and the early compactions. Use only on the timer thread. */
final class HistoryCompaction {
    private static final Logger LOG = LogManager.getLogger(HistoryCompaction.class);

    private final CompactionPolicy policy;
    private final AutoCompactor scheduled;
    private final EarlyCompactor early;
    private final KvMachine machine;
    private final KvService kv;
    private final StoreQuota quota;

    HistoryCompaction(
            CompactionPolicy policy,
            long nowNanos,
            KvMachine machine,
            KvService kv,
            StoreQuota quota) {
        this.policy = policy;
        this.scheduled = new AutoCompactor(policy, nowNanos);
        this.early = new EarlyCompactor(nowNanos, machine.compactRevision());
        this.machine = machine;
        this.kv = kv;
        this.quota = quota;
    }

    void poll(long nowNanos, boolean leading) {
        scheduled
                .due(nowNanos, machine.revision(), leading)
                .ifPresent(revision -> compact(revision, "history compacted"));
        if (policy.early()) {
            early.due(
                            nowNanos,
                            machine.revision(),
                            machine.compactRevision(),
                            quota.usage(),
                            quota.hasCompactableHistory())
                    .ifPresent(revision ->
                            compact(revision, "history compacted early to stay within the quota"));
        }
    }

    private void compact(long revision, String message) {
        kv.compact(revision, false).thenRun(() -> LOG.info("{}: revision={}", message, revision));
    }
}
