package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.SafePoints;
import org.pdtoolkit.api.GcApi.ServiceSafePoint;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.GrpcStatus;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.GcHolders;

/** Checks that GC advances in every keyspace, and names what holds it back. */
final class GcChecks {
    static final String CHECK = "gc";

    /** The default gc-ttl of TiCDC and tidb_gc_max_wait_time of TiDB. */
    static final Duration LAG_MAX = Duration.ofHours(24);

    /**
     * A transaction is reported before TiDB stops protecting it, which it does at {@link #LAG_MAX}.
     */
    static final Duration TRANSACTION_MAX = LAG_MAX.dividedBy(2);

    /** TiCDC moves its safe point once a minute, so a smaller lag is normal. */
    private static final Duration CHANGEFEED_LAG_MIN = Duration.ofMinutes(5);

    private static final int FINDINGS_MAX = 10;

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;
    private final Instant now;
    private final GcPace pace;
    private final GcHolders holders;
    private int findings;

    GcChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
        now = cluster.connection().now();
        pace = new GcPace(cluster, now);
        holders = new GcHolders(cluster.client().connection());
    }

    void run() {
        SafePoints unified = cluster.get("the GC safe points", GcApi.SAFE_POINTS);
        GcStates states = new GcStates(List.of(), List.of());
        String scopeNote = "; this server does not report keyspaces";
        try {
            states = GcStates.all(cluster.client(), false, true);
            scopeNote = "";
        } catch (CtlException e) {
            Cancellation.check();
            // A pd-server that lacks the call has no barriers besides the service safe points.
            if (!e.hasStatus(GrpcStatus.UNIMPLEMENTED)) {
                report.notChecked(CHECK, e);
            }
        }
        long point = unified.gcSafePoint();
        Map<Long, Long> points = new TreeMap<>(Map.of(GcStates.NO_KEYSPACE, point));
        states.states().forEach(state -> points.putIfAbsent(state.keyspace(), state.gc()));
        report.attempt(
                CHECK, () -> new FutureTimestampChecks(cluster, commands, report).run(points));
        Map<Long, Long> running = new TreeMap<>(points);
        running.values().removeIf(ts -> ts == 0);
        boolean globallyHeld = barriers(states.global(), "all keyspaces", running);
        unified(unified, point, globallyHeld);
        TicdcChecks ticdc = new TicdcChecks(cluster, commands, report);
        report.attempt(CHECK, () -> ticdc.run(unified.serviceGcSafePoints()));
        for (GcStates.State state : states.states()) {
            long id = state.keyspace();
            String scope = "keyspace " + id;
            if (id != GcStates.NO_KEYSPACE
                    && !barriers(state.barriers(), scope, Map.of(id, points.get(id)))
                    && !globallyHeld) {
                withoutBarrier("GC of " + scope, id, state.gc(), state.txn());
            }
        }
        if (findings > FINDINGS_MAX) {
            report.warning(
                    CHECK,
                    "GC is behind in " + Words.count(findings - FINDINGS_MAX, "more case"),
                    "list all safe points and barriers",
                    commands.pdctl("gc-state all"));
        }
        report.okIfSilent(
                CHECK,
                (point == 0
                                ? "no GC safe point is set yet"
                                : "the GC safe point is "
                                        + age(point)
                                        + (Times.ofTso(point).isAfter(now)
                                                ? " in the future"
                                                : " old")
                                        + progress(point))
                        + scopeNote);
    }

    private String progress(long point) {
        return !isOld(point)
                ? ""
                : pace.lastAdvance(GcStates.NO_KEYSPACE, point)
                        .map(at ->
                                " and advanced "
                                        + Times.span(Duration.between(at, now))
                                        + " ago, as with a long tidb_gc_life_time")
                        .orElse("");
    }

    /**
     * Returns whether a barrier or transaction is old and holds GC back.
     *
     * @param points the GC safe points that it applies to, by keyspace id
     */
    private boolean holds(long ts, Map<Long, Long> points) {
        return isOld(ts)
                && (points.isEmpty()
                        || !points.entrySet().stream()
                                .allMatch(point ->
                                        pace.isAhead(ts, point.getKey(), point.getValue())));
    }

    private void unified(SafePoints unified, long point, boolean globallyHeld) {
        boolean held = globallyHeld;
        List<ServiceSafePoint> services = new ArrayList<>(unified.serviceGcSafePoints());
        services.removeIf(
                one -> one.serviceId().equals(SafePoints.WORKER) || one.ttlSeconds(now) <= 0);
        services.sort(Comparator.comparing(one -> Times.ofTso(one.safePoint())));
        for (ServiceSafePoint service : services) {
            String id = service.serviceId();
            long ts = service.safePoint();
            long ttl = service.ttlSeconds(now);
            if (!isAbandoned(service, services) && warnOfDeadline(id, ts, ttl, point)) {
                held = true;
            } else if (holds(ts, Map.of(GcStates.NO_KEYSPACE, point))) {
                held = true;
                warn(
                        "the service "
                                + id
                                + " holds GC back "
                                + since(ts)
                                + expiry(ttl)
                                + owner(id, ts),
                        "resume or remove the backup, changefeed or job behind "
                                + id
                                + "; only if it is gone for good, delete its safe point",
                        commands.pdctl("service-gc-safepoint delete", id));
            }
        }
        if (!held) {
            withoutBarrier("GC", GcStates.NO_KEYSPACE, point, unified.worker());
        }
    }

    private String owner(String id, long ts) {
        String owner = holders.owner(id, ts);
        return owner.isEmpty() ? "" : ", for " + owner;
    }

    /**
     * Returns whether TiCDC has since renewed a safe point with another id; see {@link
     * TicdcChecks}.
     */
    private static boolean isAbandoned(ServiceSafePoint service, List<ServiceSafePoint> services) {
        String ticdc = GcHolders.ticdcCluster(service.serviceId());
        return !ticdc.isEmpty()
                && services.stream()
                        .filter(other -> GcHolders.ticdcCluster(other.serviceId()).equals(ticdc))
                        .anyMatch(other -> other.expiredAt() > service.expiredAt());
    }

    /**
     * Warns of a changefeed or paused log backup that has used a quarter of the time in which it
     * can be resumed. TiCDC renews its safe point with gc-ttl as the TTL, and gives up a changefeed
     * that is further behind than that.
     *
     * @return whether there was a warning
     */
    private boolean warnOfDeadline(String id, long ts, long ttlSeconds, long point) {
        boolean backup = GcHolders.isPausedBackup(id);
        if ((!backup && GcHolders.ticdcCluster(id).isEmpty()) || ttlSeconds > Integer.MAX_VALUE) {
            return false;
        }
        Duration lag = Duration.between(Times.ofTso(ts), now);
        Duration allowed = Duration.ofSeconds(ttlSeconds).plus(backup ? lag : Duration.ZERO);
        Duration retained = Duration.between(Times.ofTso(point), now);
        if (retained.compareTo(allowed) > 0 && pace.isAhead(ts, GcStates.NO_KEYSPACE, point)) {
            // A long tidb_gc_life_time keeps the data beyond the TTL.
            allowed = retained;
        }
        if (lag.compareTo(CHANGEFEED_LAG_MIN) < 0
                || (lag.compareTo(allowed.dividedBy(4)) < 0
                        && !holds(ts, Map.of(GcStates.NO_KEYSPACE, point)))) {
            return false;
        }
        Duration left = allowed.minus(lag);
        String owner = holders.owner(id, ts);
        String finding =
                "the service "
                        + id
                        + " holds GC back by "
                        + age(ts)
                        + " for "
                        + (owner.isEmpty() ? "a changefeed" : owner);
        if (left.isNegative()) {
            warn(
                    finding
                            + "; either gc-ttl has passed, or TiCDC is down and its"
                            + " safe point expires "
                            + Times.expiry(ttlSeconds),
                    "start TiCDC and resume the changefeed now; only if it is gone"
                            + " for good, delete its safe point",
                    commands.pdctl("service-gc-safepoint delete", id));
        } else {
            warn(
                    finding + "; about " + Times.span(left) + " left to resume it",
                    backup
                            ? "run 'br log resume' in that time, or the log backup"
                                    + " needs a new full backup"
                            : "check 'cdc cli changefeed list', then resume or remove"
                                    + " the changefeed, or raise TiCDC's gc-ttl; after that"
                                    + " time, the downstream must be copied again");
        }
        return true;
    }

    /** Reports the old barriers of a scope, and returns whether there are any. */
    private boolean barriers(
            List<GcStates.Barrier> barriers, String scope, Map<Long, Long> points) {
        int before = findings;
        for (GcStates.Barrier barrier : barriers) {
            String id = barrier.id();
            long ts = barrier.ts();
            if (holds(ts, points)) {
                warn(
                        "the barrier "
                                + id
                                + " holds GC of "
                                + scope
                                + " back "
                                + since(ts)
                                + expiry(barrier.ttlSeconds())
                                + owner(id, ts),
                        "resume or remove the backup, changefeed or job behind "
                                + id
                                + ", which then moves or deletes its barrier",
                        commands.pdctl("gc-state all"));
            }
        }
        return findings > before;
    }

    /** Reports GC that is behind although no barrier holds it back. */
    private void withoutBarrier(String subject, long keyspaceId, long gc, long txn) {
        long point = gc == 0 ? txn : gc;
        if (point == 0 || !isOlder(point, TRANSACTION_MAX)) {
            return;
        }
        String finding = subject + " is behind " + since(point);
        String namespace =
                keyspaceId == GcStates.NO_KEYSPACE ? "" : "/keyspaces/tidb/" + keyspaceId;
        Optional<GcHolders.Transaction> session =
                findings < FINDINGS_MAX ? oldestTransaction(namespace) : Optional.empty();
        long start = session.map(GcHolders.Transaction::startTs).orElse(0L);
        if (session.isPresent()
                && isOlder(start, isOld(point) ? LAG_MAX : TRANSACTION_MAX)
                && !pace.isAhead(start, keyspaceId, gc)) {
            warn(
                    finding
                            + ": a transaction on the TiDB server "
                            + session.get().server()
                            + " has run for "
                            + age(start),
                    "find it in information_schema.cluster_tidb_trx, and end it");
        } else if (isOld(point) && pace.lastAdvance(keyspaceId, gc).isEmpty()) {
            warn(
                    finding + ", although no barrier holds it back",
                    txn != 0 && !isOld(txn)
                            ? "GC rounds start but have not finished; if this lasts,"
                                    + " search the log of"
                                    + " TiDB's GC leader for 'gc worker'"
                            : "check that TiDB runs, and its tidb_gc_enable and tidb_gc_life_time");
        }
    }

    private Optional<GcHolders.Transaction> oldestTransaction(String namespace) {
        try {
            return holders.oldestTransaction(namespace);
        } catch (CtlException e) {
            Cancellation.check();
            report.notChecked(CHECK, e);
            return Optional.empty();
        }
    }

    private void warn(String finding, String step, String... lines) {
        if (++findings <= FINDINGS_MAX) {
            report.warning(CHECK, finding, step, lines);
        }
    }

    private boolean isOld(long ts) {
        return isOlder(ts, LAG_MAX);
    }

    private boolean isOlder(long ts, Duration age) {
        return Times.ofTso(ts).isBefore(now.minus(age));
    }

    private String age(long ts) {
        return Times.span(Duration.between(Times.ofTso(ts), now));
    }

    private String since(long ts) {
        return ts == 0
                ? "entirely, at timestamp 0"
                : "by " + age(ts) + ", at " + Times.utc(Times.ofTso(ts));
    }

    private static String expiry(long ttlSeconds) {
        return " (expires: " + Times.expiry(ttlSeconds) + ")";
    }
}
