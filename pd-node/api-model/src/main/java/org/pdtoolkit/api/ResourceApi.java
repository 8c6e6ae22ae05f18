package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.RESOURCES;

import java.util.List;

/** The resource manager. */
public final class ResourceApi {
    public static final Route<Object> CONTROLLER = Route.of("GET", RESOURCES + "config/controller");
    public static final Route<Object> SET_CONTROLLER =
            Route.of("POST", RESOURCES + "config/controller");
    public static final Route<List<ResourceGroup>> GROUPS =
            Route.of("GET", RESOURCES + "config/groups").listing(ResourceGroup.class);
    public static final Route<ResourceGroup> GROUP =
            Route.of("GET", RESOURCES + "config/group/{name}").returning(ResourceGroup.class);
    public static final Route<Object> CREATE_GROUP = Route.of("POST", RESOURCES + "config/group");
    public static final Route<Object> UPDATE_GROUP = Route.of("PUT", RESOURCES + "config/group");
    public static final Route<Object> DELETE_GROUP =
            Route.of("DELETE", RESOURCES + "config/group/{name}");
    public static final Route<Object> LIMIT =
            Route.of("GET", RESOURCES + "config/keyspace/service-limit");
    public static final Route<Object> SET_LIMIT =
            Route.of("POST", RESOURCES + "config/keyspace/service-limit");
    public static final Route<Object> KEYSPACE_LIMIT =
            Route.of("GET", RESOURCES + "config/keyspace/service-limit/{keyspace}");
    public static final Route<Object> SET_KEYSPACE_LIMIT =
            Route.of("POST", RESOURCES + "config/keyspace/service-limit/{keyspace}");

    private ResourceApi() {}

    /**
     * What pdctl compares of a resource group. The server writes the JSON of its protobuf message.
     */
    public record ResourceGroup(
            String name,
            @Added long mode,
            @Added long priority,
            @Nullable Object runawaySettings,
            @Nullable Object backgroundSettings,
            @Nullable RequestUnits rUSettings) {}

    /** The request units of a group. */
    public record RequestUnits(@Nullable TokenBucket rU) {}

    /** A token bucket, without its current state. */
    public record TokenBucket(@Doc("fill_rate and burst_limit") @Nullable Object settings) {}
}
