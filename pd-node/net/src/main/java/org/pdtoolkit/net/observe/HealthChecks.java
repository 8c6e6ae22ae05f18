package org.pdtoolkit.net.observe;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * The health checks behind {@code /health}, {@code /livez} and {@code /readyz}.
 *
 * <p>Thread-safe and non-blocking. The returned stages never fail. Source: etcd's {@code
 * etcdhttp/health.go}.
 */
public final class HealthChecks {
    private static final long READ_SECONDS_MAX = 7;
    private static final String CORRUPT = "CORRUPT";
    private static final Op.Range PROBE = Op.Range.of(Bytes.utf8("health"));

    /** An individual health check. */
    public enum Check {
        DATA_CORRUPTION,
        SERIALIZABLE_READ,
        LINEARIZABLE_READ,
        NON_LEARNER;

        /** Returns the name of the check as used in URLs and responses. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Liveness checks: failures that a restart may fix. */
    public static final List<Check> LIVE = List.of(Check.SERIALIZABLE_READ);

    /** Readiness checks: all must pass before clients are routed to this member. */
    public static final List<Check> READY = List.of(Check.values());

    private final Consensus consensus;
    private final ReplicatedKv kv;
    private final Supplier<Set<String>> alarms;

    /**
     * Creates the checks for one member.
     *
     * @param alarms returns the active alarms, {@code NOSPACE} or {@code CORRUPT}; must not block
     */
    public HealthChecks(Consensus consensus, ReplicatedKv kv, Supplier<Set<String>> alarms) {
        this.consensus = consensus;
        this.kv = kv;
        this.alarms = alarms;
    }

    /** Runs a check and returns the failure reason, or empty if it passes. */
    public CompletionStage<Optional<String>> failureOf(Check check) {
        return switch (check) {
            case DATA_CORRUPTION ->
                    unlessDamaged(() ->
                            done(alarms.get().contains(CORRUPT), "alarm activated: " + CORRUPT));
            case SERIALIZABLE_READ -> read(PROBE.asSerializable());
            case LINEARIZABLE_READ ->
                    consensus.rival().map(why -> done(true, why)).orElseGet(() -> read(PROBE));
            case NON_LEARNER -> done(consensus.isLearner(), "not supported for learner");
        };
    }

    /**
     * Returns the failure reason for {@code /health}, or empty if healthy. Checks alarms, then the
     * leader, then a read.
     *
     * @param serializable whether to check only local state, without requiring a quorum
     * @param excluded names of alarms to ignore
     */
    public CompletionStage<Optional<String>> unhealthyReason(
            boolean serializable, Collection<String> excluded) {
        for (String alarm : alarms.get()) {
            if (!excluded.contains(alarm)) {
                return done(true, "ALARM " + alarm);
            }
        }
        return serializable
                ? unlessDamaged(() -> rangeFailure(PROBE.asSerializable()))
                : quorumFailure();
    }

    /**
     * Returns why this member cannot reach a quorum, or empty. Completes immediately if there is no
     * leader.
     */
    public CompletionStage<Optional<String>> quorumFailure() {
        return unlessDamaged(() ->
                consensus.leaderId() == 0 || consensus.memberState().isOutOfService()
                        ? done(true, "RAFT NO LEADER")
                        : rangeFailure(PROBE));
    }

    private CompletionStage<Optional<String>> unlessDamaged(
            Supplier<CompletionStage<Optional<String>>> check) {
        return consensus
                .storageDamage()
                .map(cause ->
                        done(
                                true,
                                "STORAGE DAMAGED: "
                                        + cause
                                        + ". "
                                        + Consensus.STORAGE_DAMAGE_ADVICE))
                .orElseGet(check);
    }

    private CompletionStage<Optional<String>> rangeFailure(Op.Range probe) {
        return read(probe).thenApply(failure -> failure.map(text -> "RANGE ERROR:" + text));
    }

    private CompletionStage<Optional<String>> read(Op.Range probe) {
        return kv.range(probe)
                .copy()
                .orTimeout(READ_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((found, failure) ->
                        failure == null ? Optional.empty() : Optional.of(text(failure)));
    }

    private static CompletionStage<Optional<String>> done(boolean failed, String reason) {
        return CompletableFuture.completedFuture(failed ? Optional.of(reason) : Optional.empty());
    }

    private static String text(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof TimeoutException) {
            return ErrorCatalogue.ETCD_TIMEOUT.text();
        }
        return cause instanceof KvException refused
                ? KvErrorMapping.of(refused.error()).text()
                : String.valueOf(cause.getMessage());
    }
}
