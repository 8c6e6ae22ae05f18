package org.pdtoolkit.member.fence;

import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.storage.StorageException;

/**
 * Keeps the {@link VoterPromise} of this member's previous process, which may have acknowledged a
 * heartbeat just before it exited, and may have had a longer election timeout (ADR 0002).
 *
 * <p>If no period is stored, as after an upgrade, it is the longest that any setting allows, until
 * the peers' handshakes show that no leader relies on so much.
 *
 * <p>Thread-safe.
 */
public final class InheritedPromise {
    private static final Logger LOG = LogManager.getLogger(InheritedPromise.class);

    /** Three quarters of the longest election timeout that any release accepts. */
    private static final long LONGEST_MILLIS = 37_500;

    private final FenceContext context;
    private final PromiseFile file;
    private final long self;
    private final GroupState state;
    private final Membership membership;
    private final VoterPromise promise;
    private final long ownMillis;
    private final Map<Long, Long> peerMillis = new ConcurrentHashMap<>();

    private final long startNanos;
    private long commitAtStart;
    private long inheritedMillis;
    private boolean stored;
    private boolean logged;

    /** Whether the file has this process's own period. */
    private volatile boolean settled = true;

    public InheritedPromise(
            FenceContext context,
            Path dataDir,
            long self,
            GroupState state,
            Membership membership) {
        this.context = context;
        this.file = new PromiseFile(dataDir);
        this.self = self;
        this.state = state;
        this.membership = membership;
        RuntimeOptions options = context.options();
        promise = new VoterPromise(options.voteWithheldNanos(), options.electionTicks() / 2);
        ownMillis = TimeUnit.NANOSECONDS.toMillis(options.voteWithheldNanos());
        startNanos = context.now();
    }

    public VoterPromise promise() {
        return promise;
    }

    /**
     * Resumes the previous promise. Call before the consensus thread starts.
     *
     * @param fresh whether the log is empty
     * @param commit the stored commit index
     */
    public void start(boolean fresh, long commit) {
        if (!fresh) {
            promise.renew(startNanos);
        }
        // Restored data has followed no leader until its log has the first entry of its lineage.
        boolean neverFollowed =
                fresh || (state.stamp().isPending() && state.stamp().proposedTerm() == 0);
        OptionalLong found = file.read();
        stored = found.isPresent();
        commitAtStart = commit;
        inheritedMillis = found.orElse(neverFollowed ? 0 : LONGEST_MILLIS);
        if (inheritedMillis < ownMillis) {
            file.write(ownMillis);
        } else if (inheritedMillis > ownMillis) {
            promise.inherit(endNanos());
            settled = false;
        }
    }

    /** Records a peer's period, which its handshake gives less the margin for clock drift. */
    public void onAnnounced(long peer, int millis) {
        peerMillis.merge(peer, (millis + 1L) * 100 / RuntimeOptions.ANNOUNCED_PERCENT, Math::max);
    }

    /** Takes the next step on the apply thread, which may block on files. */
    public void poll(Consumer<Runnable> applyThread) {
        if (!settled) {
            applyThread.accept(this::step);
        }
    }

    private void step() {
        if (settled) {
            return;
        }
        if (!stored) {
            inheritedMillis = Math.min(inheritedMillis, reliedOnMillis());
            promise.inherit(endNanos());
        }
        long now = context.now();
        if (now >= endNanos() || inheritedMillis <= ownMillis) {
            settled = true;
            try {
                file.write(ownMillis);
            } catch (StorageException.Failed e) {
                LOG.warn("the next start may wait longer before it votes: {}", e.getMessage());
            }
        } else if (!logged && now - startNanos > 2 * context.options().voteWithheldNanos()) {
            logged = true;
            LOG.info(
                    "not voting for another {} ms: {}",
                    TimeUnit.NANOSECONDS.toMillis(endNanos() - now),
                    stored
                            ? "the previous process had a longer election-interval"
                            : "the previous election-interval is unknown; the wait ends when"
                                    + " a leader or all other members have connected");
        }
    }

    private long endNanos() {
        return startNanos + TimeUnit.MILLISECONDS.toNanos(inheritedMillis);
    }

    /**
     * Returns the longest period on which a leader can rely. No leader relies on more than its own,
     * and the election of a known leader has ended the fences of the earlier ones.
     */
    private long reliedOnMillis() {
        long leader = state.softState().leader();
        if (leader != 0) {
            return periodOf(leader);
        }
        if (state.appliedIndex() < commitAtStart) {
            return LONGEST_MILLIS; // The member list may be incomplete.
        }
        return membership.members().stream()
                .mapToLong(member -> periodOf(member.id()))
                .max()
                .orElse(LONGEST_MILLIS);
    }

    private long periodOf(long member) {
        return member == self ? 0 : peerMillis.getOrDefault(member, LONGEST_MILLIS);
    }
}
