package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import java.util.stream.Stream;

/** The audit log, and the settings of auditing and rate limits. */
public final class AuditApi {
    public static final Route<List<Entry>> RECORDS =
            Route.of("GET", V1 + "audit").listing(Entry.class);
    public static final Route<Object> MIDDLEWARE =
            Route.of("GET", V1 + "service-middleware/config");
    public static final Route<Object> SET_MIDDLEWARE =
            Route.of("POST", V1 + "service-middleware/config");
    public static final Route<Object> SET_RATE_LIMIT =
            Route.of("POST", V1 + "service-middleware/config/rate-limit");
    public static final Route<Object> SET_GRPC_RATE_LIMIT =
            Route.of("POST", V1 + "service-middleware/config/grpc-rate-limit");

    private AuditApi() {}

    /**
     * An audited request and its outcome. The server returns a stored record as it is, so one that
     * was deleted or edited may lack any field. The stored form has neither {@code number} nor
     * {@code intact}, and the log line also lacks {@code missed} and {@code previousHash}.
     *
     * @param user the name that the caller claims; not verified
     * @param tidb the TiDB servers on the caller's host, separated by commas
     * @param method the HTTP method, or {@code gRPC}
     * @param target the path and query of the request
     * @param status the HTTP status; 0 if the request was recorded before it ran
     * @param ranges the keys that the summary is about; absent without a summary
     * @param missed how many records were dropped before this one
     * @param intact whether the record matches the hash in the next record
     */
    @Doc("A list has the newest first. A damaged audit record has only number and intact.")
    public record Entry(
            @Doc(required = true) @Omitted long number,
            @Doc(format = "date-time") @Added String time,
            @Doc("the member that served the request") @Added String member,
            @Doc("the name that the caller claims; not verified") @Added String user,
            @Added String program,
            @Doc("the verified etcd user") @Omitted String etcdUser,
            @Doc("separated by commas") @Omitted String roles,
            @Doc("the name in the caller's certificate") @Added String certificate,
            @Added String address,
            @Doc("the TiDB servers at the caller's address") @Omitted String tidb,
            @Doc("the member or proxy that forwarded the request") @Added String via,
            @Added String method,
            @Doc("the path and query") @Added String target,
            @Doc("the beginning of the request body") @Added String body,
            @Doc("the HTTP status; 0 if the request was recorded before it ran") @Added long status,
            @Doc("the beginning of the response body") @Added String result,
            @Doc("the path of the resource whose fields were compared") @Omitted String subject,
            @Added List<Change> changes,
            @Omitted String summary,
            @Doc("the affected key ranges, in hex") @Nullable List<RuleApi.Range> ranges,
            @Added String note,
            @Doc("the records that could not be stored before this one") @Nullable Long missed,
            @Nullable String previousHash,
            @Doc(value = "whether the record matches its hash", required = true) @Omitted
                    boolean intact) {
        private record Seal(@Omitted long number, @Omitted boolean intact) {}

        public Entry {
            if (intact && (time.isEmpty() || method.isEmpty())) {
                throw InvalidJsonException.missing(time.isEmpty() ? "time" : "method");
            }
        }

        /** Converts a parsed record. Keeps only the number of an edited one that no longer fits. */
        public static Entry of(Object tree) {
            try {
                return ApiJson.convert(Entry.class, tree);
            } catch (InvalidJsonException e) {
                Seal seal = ApiJson.convert(Seal.class, tree);
                if (seal.intact) {
                    throw e;
                }
                return ApiJson.convert(Entry.class, seal);
            }
        }

        /** Returns the name of an RPC, or an HTTP method and the path below the API's prefix. */
        public String request() {
            return method
                    + " "
                    + target.replaceFirst(method.equals("gRPC") ? "^.*/" : "^/[a-z-]+/api/v./", "");
        }

        /** Returns whether the request had the method and the path of one of the routes. */
        public boolean is(Route<?>... routes) {
            return Stream.of(routes)
                    .anyMatch(route -> method.equals(route.method()) && route.matches(target));
        }

        /**
         * Returns whether the target begins like the path of one of the routes, with any method.
         */
        public boolean isUnder(Route<?>... routes) {
            return Stream.of(routes).anyMatch(route -> target.startsWith(route.prefix()));
        }

        /** Returns the parameters of the request, which may be empty. */
        public String query() {
            return target.replaceFirst("(?s)^[^?]*\\??", "");
        }
    }

    /** A field that a request changed. A value is null if the field was or is absent. */
    public record Change(String field, @Added Object before, @Added Object after) {}
}
