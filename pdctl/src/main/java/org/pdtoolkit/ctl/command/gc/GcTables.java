package org.pdtoolkit.ctl.command.gc;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.SafePoints;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.tidb.GcHolders;

/** Shows safe points and barriers as times and ages, and marks those that block GC. */
final class GcTables {

    private static final String BLOCKS = "blocks GC";

    /** Names the owners; {@code null} in the formats that scripts read. */
    private final GcHolders holders;

    GcTables(Invocation call) {
        boolean named =
                call.isForPeople()
                        || call.selectsTableColumn()
                        || call.settings().format() == Format.TABLE
                        || call.flag(GlobalOptions.NAMES);
        holders = named ? new GcHolders(call.client().connection()) : null;
    }

    private String withOwner(String note, String id, long ts) {
        String owner = holders == null ? "" : holders.owner(id, ts);
        return note + (note.isEmpty() || owner.isEmpty() ? "" : ": ") + owner;
    }

    /** Returns the table for the response of {@code gc/safepoint}. */
    Table services(SafePoints points, Instant now) {
        List<List<String>> rows = new ArrayList<>();
        String held = points.gcSafePointHeld() ? "withheld" : "";
        rows.add(
                List.of(
                        "(GC safe point)",
                        time(points.gcSafePoint()),
                        age(points.gcSafePoint(), now),
                        "",
                        held));
        for (GcApi.ServiceSafePoint one : points.serviceGcSafePoints()) {
            long ttl = one.ttlSeconds(now);
            String note =
                    one.serviceId().equals(SafePoints.WORKER)
                            ? ""
                            : note(one.safePoint(), ttl, points.worker());
            note = withOwner(note, one.serviceId(), one.safePoint());
            rows.add(
                    List.of(
                            one.serviceId(),
                            time(one.safePoint()),
                            age(one.safePoint(), now),
                            Times.expiry(ttl),
                            note));
        }
        return new Table(List.of("SERVICE", "SAFE POINT", "AGE", "EXPIRES", "NOTE"), rows);
    }

    /** Returns the table for the output of {@code gc-state}. */
    Table states(GcStates all, Instant now) {
        List<List<String>> rows = new ArrayList<>();
        long newest = 0;
        for (GcStates.State state : all.states()) {
            String keyspace =
                    state.keyspace() == GcStates.NO_KEYSPACE ? "(none)" : "" + state.keyspace();
            long gc = state.gc();
            long txn = state.txn();
            newest = Long.compareUnsigned(txn, newest) > 0 ? txn : newest;
            rows.add(List.of(keyspace, "GC safe point", time(gc), age(gc, now), "", ""));
            rows.add(List.of(keyspace, "txn safe point", time(txn), age(txn, now), "", ""));
            state.barriers().forEach(one -> rows.add(row(keyspace, one, txn, now)));
        }
        for (GcStates.Barrier barrier : all.global()) {
            rows.add(row("(all)", barrier, newest, now));
        }
        return new Table(List.of("KEYSPACE", "NAME", "TIME", "AGE", "EXPIRES", "NOTE"), rows);
    }

    private List<String> row(String keyspace, GcStates.Barrier barrier, long reached, Instant now) {
        long ts = barrier.ts();
        long ttl = barrier.ttlSeconds();
        String note = withOwner(note(ts, ttl, reached), barrier.id(), ts);
        return List.of(keyspace, barrier.id(), time(ts), age(ts, now), Times.expiry(ttl), note);
    }

    /** A barrier blocks GC once the GC worker has reached it. */
    private static String note(long ts, long ttlSeconds, long reached) {
        return ttlSeconds > 0 && Long.compareUnsigned(ts, reached) <= 0 ? BLOCKS : "";
    }

    private static String time(long ts) {
        return ts == 0 ? "0" : Times.utc(Times.ofTso(ts));
    }

    private static String age(long ts, Instant now) {
        Instant time = Times.ofTso(ts);
        return ts == 0
                ? ""
                : (time.isAfter(now) ? "-" : "") + Times.span(Duration.between(time, now));
    }
}
