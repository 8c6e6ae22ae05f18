package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.GrpcStatus;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Checks that GC advances in every keyspace, and names what holds it back. */
final class GcChecks {
    static final String CHECK = "gc";

    /** The default gc-ttl of TiCDC and tidb_gc_max_wait_time of TiDB. */
    private static final Duration LAG_MAX = Duration.ofHours(24);

    private static final int FINDINGS_MAX = 10;
    private static final String WORKER = "gc_worker";
    private static final String MIN_START_TS = "/tidb/server/minstartts/";

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;
    private final Instant now;
    private int findings;

    GcChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
        now = cluster.connection().now();
    }

    void run() {
        Object unified = cluster.get("the GC safe points", "gc/safepoint");
        Object states = null;
        try {
            states = new GcStates(cluster.client(), false, true).all();
        } catch (CtlException e) {
            Cancellation.check();
            // A pd-server that lacks the call has no barriers besides the service safe points.
            if (!e.hasStatus(GrpcStatus.UNIMPLEMENTED)) {
                report.notChecked(CHECK, e);
            }
        }
        boolean globallyHeld = barriers(Json.list(states, GcStates.GLOBAL), "all keyspaces");
        long point = JsonNumbers.unsigned(unified, "gc_safe_point");
        unified(unified, point, globallyHeld);
        for (Object state : Json.list(states, "gc_states")) {
            long id = JsonNumbers.unsigned(state, "keyspace_id");
            String scope = "keyspace " + id;
            if (id != GcStates.NO_KEYSPACE
                    && !barriers(Json.list(state, "gc_barriers"), scope)
                    && !globallyHeld) {
                withoutBarrier(
                        "GC of " + scope,
                        "/keyspaces/tidb/" + id,
                        JsonNumbers.unsigned(state, "gc_safe_point"),
                        JsonNumbers.unsigned(state, "txn_safe_point"));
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
                                : "the GC safe point is " + age(point) + " old")
                        + (states == null ? "; this server does not report keyspaces" : ""));
    }

    private void unified(Object response, long point, boolean globallyHeld) {
        boolean held = globallyHeld;
        long worker = 0;
        List<Object> services = new ArrayList<>(Json.list(response, "service_gc_safe_points"));
        services.sort(
                Comparator.comparing(one -> Times.ofTso(JsonNumbers.unsigned(one, "safe_point"))));
        for (Object service : services) {
            String id = Json.text(service, "service_id");
            long ts = JsonNumbers.unsigned(service, "safe_point");
            long ttl = JsonNumbers.unsigned(service, "expired_at") - now.getEpochSecond();
            if (id.equals(WORKER)) {
                worker = ts;
            } else if (ttl > 0 && isOld(ts)) {
                held = true;
                warn(
                        "the service " + id + " holds GC back " + since(ts) + expiry(ttl),
                        "resume or remove the backup, changefeed or job behind "
                                + id
                                + "; only if it is gone for good, delete its safe point",
                        commands.pdctl("service-gc-safepoint delete", id));
            }
        }
        if (!held) {
            withoutBarrier("GC", "", point, worker);
        }
    }

    /** Reports the old barriers of a scope, and returns whether there are any. */
    private boolean barriers(List<?> barriers, String scope) {
        int before = findings;
        for (Object barrier : barriers) {
            String id = Json.text(barrier, "barrier_id");
            long ts = JsonNumbers.unsigned(barrier, "barrier_ts");
            if (isOld(ts)) {
                warn(
                        "the barrier "
                                + id
                                + " holds GC of "
                                + scope
                                + " back "
                                + since(ts)
                                + expiry(JsonNumbers.unsigned(barrier, "ttl_seconds")),
                        "resume or remove the backup, changefeed or job behind "
                                + id
                                + ", which then moves or deletes its barrier",
                        commands.pdctl("gc-state all"));
            }
        }
        return findings > before;
    }

    /**
     * Reports GC that is behind although no barrier is old.
     *
     * @param namespace the prefix of the etcd keys of the scope's TiDB servers
     */
    private void withoutBarrier(String subject, String namespace, long gc, long txn) {
        long point = gc == 0 ? txn : gc;
        if (point == 0 || !isOld(point)) {
            return;
        }
        String finding = subject + " is behind " + since(point);
        Optional<ProtoMessage> session =
                findings < FINDINGS_MAX ? oldSession(namespace + MIN_START_TS) : Optional.empty();
        if (session.isPresent()) {
            String server = session.get().text(1).substring((namespace + MIN_START_TS).length());
            warn(
                    finding
                            + ": a transaction on the TiDB server "
                            + server
                            + " has run for "
                            + age(Long.parseLong(session.get().text(5))),
                    "find it in information_schema.cluster_tidb_trx, and end it");
        } else {
            warn(
                    finding + ", although no barrier holds it back",
                    txn != 0 && !isOld(txn)
                            ? "GC rounds start but have not finished; if this lasts,"
                                    + " search the log of"
                                    + " TiDB's GC leader for 'gc worker'"
                            : "check that TiDB runs, and its tidb_gc_enable and tidb_gc_life_time");
        }
    }

    /** Returns the key of a TiDB server whose oldest transaction is old. */
    private Optional<ProtoMessage> oldSession(String prefix) {
        ProtoMessage range =
                new ProtoMessage().with(1, prefix).with(2, prefix.replaceFirst("/$", "0"));
        try {
            return new GrpcCall(cluster.client().connection())
                            .askAny("get the transactions of TiDB", "etcdserverpb.KV/Range", range)
                            .messages(2)
                            .stream()
                            .filter(pair -> pair.text(5).matches("[1-9]\\d{0,17}"))
                            .filter(pair -> isOld(Long.parseLong(pair.text(5))))
                            .min(Comparator.comparingLong(pair -> Long.parseLong(pair.text(5))));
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
        return Times.ofTso(ts).isBefore(now.minus(LAG_MAX));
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
