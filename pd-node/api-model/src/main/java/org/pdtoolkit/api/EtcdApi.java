package org.pdtoolkit.api;

/** The HTTP endpoints of etcd. */
public final class EtcdApi {
    public static final Route<Object> HEALTH = Route.of(Route.ANY, "/health");
    public static final Route<Object> VERSION = Route.of(Route.ANY, "/version");
    public static final Route<Object> METRICS = Route.of(Route.ANY, "/metrics");
    public static final Route<Object> LIVEZ = Route.of(Route.ANY, "/livez");
    public static final Route<Object> READYZ = Route.of(Route.ANY, "/readyz");
    public static final Route<Object> LIVE_CHECK = Route.of(Route.ANY, "/livez/{check}");
    public static final Route<Object> READY_CHECK = Route.of(Route.ANY, "/readyz/{check}");

    /** A read that a member can serve only with a leader and a quorum. */
    public static final Route<Object> LINEARIZABLE_READ =
            Route.of("GET", "/health?exclude=NOSPACE");

    private EtcdApi() {}
}
