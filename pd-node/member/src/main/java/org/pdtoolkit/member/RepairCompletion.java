package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.start.RepairState;

/**
 * Completes {@code pd-node storage repair}, which adds the node as a learner. Requests the
 * promotion until the leader grants it, then deletes the {@link RepairState} file.
 *
 * <p>Call {@link #poll} only on the apply thread.
 */
final class RepairCompletion {
    private static final Logger LOG = LogManager.getLogger(RepairCompletion.class);

    private final Path file;
    private final long self;
    private final boolean voter;
    private final Membership membership;
    private final MemberChanges changes;
    private final AtomicBoolean promoting = new AtomicBoolean();
    private boolean done;

    private RepairCompletion(
            Path dataDir, long self, boolean voter, Membership membership, MemberChanges changes) {
        this.file = dataDir.resolve(RepairState.FILE);
        this.self = self;
        this.voter = voter;
        this.membership = membership;
        this.changes = changes;
    }

    /** Returns an instance if the node starts from a repair that it has not completed. */
    static Optional<RepairCompletion> of(
            Path dataDir, long self, Membership membership, MemberChanges changes) {
        return RepairState.requireStartable(dataDir)
                .filter(state -> state.phase() == RepairState.Phase.JOINING)
                .map(
                        state ->
                                new RepairCompletion(
                                        dataDir, self, state.voter(), membership, changes));
    }

    void poll() {
        Member member = membership.find(self);
        if (done || member == null || member.name().isEmpty()) {
            return;
        }
        if (voter && member.learner()) {
            promote();
            return;
        }
        done = true;
        LOG.info("repair complete: this member is a {} again", voter ? "voter" : "learner");
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}; the next start retries: {}", file, e.toString());
        }
    }

    private void promote() {
        if (promoting.compareAndSet(false, true)) {
            changes.promote(self)
                    .whenComplete(
                            (changed, failure) -> {
                                if (failure != null) {
                                    LOG.info(
                                            "repair: not promoted to voter yet, retrying: {}",
                                            KvException.unwrapped(failure).getMessage());
                                }
                                promoting.set(false);
                            });
        }
    }
}
