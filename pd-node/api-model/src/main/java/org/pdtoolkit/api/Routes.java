package org.pdtoolkit.api;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** All {@link Route} constants, for the OpenAPI document. */
public final class Routes {
    private static final List<Route<?>> ALL =
            constantsOf(
                    AdminApi.class,
                    AuditApi.class,
                    CertificateApi.class,
                    ClusterApi.class,
                    ConfigApi.class,
                    DryRunApi.class,
                    EtcdApi.class,
                    GcApi.class,
                    HistoryApi.class,
                    HotApi.class,
                    KeyspaceApi.class,
                    MemberApi.class,
                    OutageApi.class,
                    RaftApi.class,
                    RegionApi.class,
                    ResourceApi.class,
                    RuleApi.class,
                    SchedulingApi.class,
                    StoreApi.class);

    private Routes() {}

    private static List<Route<?>> constantsOf(Class<?>... subjects) {
        List<Route<?>> routes = new ArrayList<>();
        for (Class<?> subject : subjects) {
            for (Field field : subject.getFields()) {
                try {
                    if (field.get(null) instanceof Route<?> route && !route.path().contains("?")) {
                        routes.add(route);
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("cannot read " + field, e);
                }
            }
        }
        return List.copyOf(routes);
    }

    /** Returns the constants, except those that only add parameters to another one. */
    public static List<Route<?>> all() {
        return ALL;
    }

    /**
     * Returns the constant with this method and path, whatever the names of the placeholders.
     * Without one, returns a constant whose placeholders the path fills.
     */
    public static Optional<Route<?>> find(String method, String path) {
        List<Route<?>> matching =
                ALL.stream()
                        .filter(route -> route.method().equals(method) && route.matches(path))
                        .toList();
        return matching.stream()
                .filter(route -> Route.of(method, path).matches(route.path()))
                .findFirst()
                .or(() -> matching.stream().findFirst());
    }
}
