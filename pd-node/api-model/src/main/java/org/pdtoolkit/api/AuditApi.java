package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

/** The audit log, and the settings of auditing and rate limits. */
public final class AuditApi {
    public static final Route<Object> RECORDS = Route.of("GET", V1 + "audit");
    public static final Route<Object> MIDDLEWARE =
            Route.of("GET", V1 + "service-middleware/config");
    public static final Route<Object> SET_MIDDLEWARE =
            Route.of("POST", V1 + "service-middleware/config");
    public static final Route<Object> SET_RATE_LIMIT =
            Route.of("POST", V1 + "service-middleware/config/rate-limit");
    public static final Route<Object> SET_GRPC_RATE_LIMIT =
            Route.of("POST", V1 + "service-middleware/config/grpc-rate-limit");

    private AuditApi() {}
}
