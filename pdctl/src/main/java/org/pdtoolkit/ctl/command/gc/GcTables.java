package org.pdtoolkit.ctl.command.gc;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.tidb.GcHolders;

/** Shows safe points and barriers as times and ages, and marks those that block GC. */
final class GcTables {
    private static final String WORKER = "gc_worker";
    private static final String BLOCKS = "blocks GC";

    /** Names the owners; {@code null} in the formats that scripts read. */
    private final GcHolders holders;

    GcTables(Invocation call) {
        boolean named =
                call.isForPeople()
                        || call.settings().format() == Format.TABLE
                        || call.flag(GlobalOptions.NAMES);
        holders = named ? new GcHolders(call.client().connection()) : null;
    }

    private String withOwner(String note, String id, long ts) {
        String owner = holders == null ? "" : holders.owner(id, ts);
        return note + (note.isEmpty() || owner.isEmpty() ? "" : ": ") + owner;
    }

    /** Returns the table for the response of {@code gc/safepoint}. */
    Table services(Object response, Instant now) {
        List<?> services = Json.list(response, "service_gc_safe_points");
        long reached =
                services.stream()
                        .filter(service -> Json.text(service, "service_id").equals(WORKER))
                        .mapToLong(service -> JsonNumbers.unsigned(service, "safe_point"))
                        .findFirst()
                        .orElse(0);
        List<List<String>> rows = new ArrayList<>();
        long point = JsonNumbers.unsigned(response, "gc_safe_point");
        boolean held = Json.text(response, "gc_safe_point_held").equals("true");
        rows.add(
                List.of(
                        "(GC safe point)",
                        time(point),
                        age(point, now),
                        "",
                        held ? "withheld" : ""));
        for (Object service : services) {
            String id = Json.text(service, "service_id");
            long ts = JsonNumbers.unsigned(service, "safe_point");
            long ttl = JsonNumbers.unsigned(service, "expired_at") - now.getEpochSecond();
            String note = id.equals(WORKER) ? "" : note(ts, ttl, reached);
            rows.add(
                    List.of(
                            id,
                            time(ts),
                            age(ts, now),
                            Times.expiry(ttl),
                            withOwner(note, id, ts)));
        }
        return new Table(List.of("SERVICE", "SAFE POINT", "AGE", "EXPIRES", "NOTE"), rows);
    }

    /** Returns the table for the output of {@code gc-state}. */
    Table states(List<?> states, List<?> globalBarriers, Instant now) {
        List<List<String>> rows = new ArrayList<>();
        long newest = 0;
        for (Object state : states) {
            String id = Json.text(state, "keyspace_id") + Json.text(state, "effective_keyspace_id");
            String keyspace = id.equals(Long.toString(GcStates.NO_KEYSPACE)) ? "(none)" : id;
            long gc = JsonNumbers.unsigned(state, "gc_safe_point");
            long txn = JsonNumbers.unsigned(state, "txn_safe_point");
            newest = Long.compareUnsigned(txn, newest) > 0 ? txn : newest;
            rows.add(List.of(keyspace, "GC safe point", time(gc), age(gc, now), "", ""));
            rows.add(List.of(keyspace, "txn safe point", time(txn), age(txn, now), "", ""));
            Json.list(state, "gc_barriers").forEach(one -> rows.add(row(keyspace, one, txn, now)));
        }
        for (Object barrier : globalBarriers) {
            rows.add(row("(all)", barrier, newest, now));
        }
        return new Table(List.of("KEYSPACE", "NAME", "TIME", "AGE", "EXPIRES", "NOTE"), rows);
    }

    private List<String> row(String keyspace, Object barrier, long reached, Instant now) {
        long ts = JsonNumbers.unsigned(barrier, "barrier_ts");
        long ttl = JsonNumbers.unsigned(barrier, "ttl_seconds");
        return List.of(
                keyspace,
                Json.text(barrier, "barrier_id"),
                time(ts),
                age(ts, now),
                Times.expiry(ttl),
                withOwner(note(ts, ttl, reached), Json.text(barrier, "barrier_id"), ts));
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
