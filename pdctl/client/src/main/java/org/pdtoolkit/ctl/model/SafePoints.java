package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.util.List;

/**
 * The GC safe point and the service safe points of unified GC.
 *
 * @param held whether pd-node withholds {@code gc} from the stores
 */
public record SafePoints(long gc, boolean held, List<Service> services) {
    public static final String PATH = "/pd/api/v1/gc/safepoint";
    public static final String SERVICES = "service_gc_safe_points";
    public static final String WORKER = "gc_worker";

    /** A service safe point, which expires at a Unix time. */
    public record Service(String id, long ts, long expiredAt) {
        public long ttlSeconds(Instant now) {
            return expiredAt - now.getEpochSecond();
        }
    }

    /** Parses the response of {@link #PATH}, and throws if it lacks a field. */
    public static SafePoints of(Object response) {
        return new SafePoints(
                Fields.unsigned(response, "gc_safe_point"),
                Fields.flagOrFalse(response, "gc_safe_point_held"),
                Fields.list(response, SERVICES).stream().map(SafePoints::service).toList());
    }

    private static Service service(Object json) {
        return new Service(
                Fields.text(json, "service_id"),
                Fields.unsigned(json, "safe_point"),
                Fields.unsigned(json, "expired_at"));
    }

    /** Returns how far TiDB's GC worker has come, or 0 before its first round. */
    public long worker() {
        return services.stream().filter(one -> one.id.equals(WORKER)).mapToLong(Service::ts).sum();
    }
}
