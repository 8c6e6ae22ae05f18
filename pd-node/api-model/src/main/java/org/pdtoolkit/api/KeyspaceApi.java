package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V2;

import java.util.List;
import java.util.Map;

/** Keyspaces, meta-service groups and affinity groups. */
public final class KeyspaceApi {
    public static final Route<Keyspaces> KEYSPACES =
            Route.of("GET", V2 + "keyspaces").returning(Keyspaces.class);
    public static final Route<Keyspace> CREATE =
            Route.of("POST", V2 + "keyspaces").returning(Keyspace.class);
    public static final Route<Keyspace> CREATE_WITH_ID =
            Route.of("POST", V2 + "keyspaces/id").returning(Keyspace.class);
    public static final Route<Keyspace> BY_ID =
            Route.of("GET", V2 + "keyspaces/id/{id}").returning(Keyspace.class);
    public static final Route<Keyspace> BY_NAME =
            Route.of("GET", V2 + "keyspaces/{name}").returning(Keyspace.class);
    public static final Route<Keyspace> SET_CONFIG =
            Route.of("PATCH", V2 + "keyspaces/{name}/config").returning(Keyspace.class);
    public static final Route<Keyspace> SET_STATE =
            Route.of("PUT", V2 + "keyspaces/{name}/state").returning(Keyspace.class);
    public static final Route<List<MetaGroup>> META_GROUPS =
            Route.of("GET", V2 + "meta-service-groups").listing(MetaGroup.class);
    public static final Route<List<MetaGroup>> SET_META_GROUPS =
            Route.of("PATCH", V2 + "meta-service-groups").listing(MetaGroup.class);
    public static final Route<List<MetaGroup>> SET_META_GROUP_STATUS =
            Route.of("PATCH", V2 + "meta-service-groups/{id}/status").listing(MetaGroup.class);
    public static final Route<AffinityGroups> AFFINITY_GROUPS =
            Route.of("GET", V2 + "affinity-groups").returning(AffinityGroups.class);
    public static final Route<AffinityGroups> CREATE_AFFINITY_GROUPS =
            Route.of("POST", V2 + "affinity-groups").returning(AffinityGroups.class);
    public static final Route<AffinityGroups> SET_AFFINITY_RANGES =
            Route.of("PATCH", V2 + "affinity-groups").returning(AffinityGroups.class);
    public static final Route<AffinityGroup> AFFINITY_GROUP =
            Route.of("GET", V2 + "affinity-groups/{id}").returning(AffinityGroup.class);
    public static final Route<AffinityGroup> SET_AFFINITY_STORES =
            Route.of("PUT", V2 + "affinity-groups/{id}").returning(AffinityGroup.class);
    public static final Route<Object> DELETE_AFFINITY_GROUP =
            Route.of("DELETE", V2 + "affinity-groups/{id}");

    private KeyspaceApi() {}

    /** A page of keyspaces. The token is empty on the last page. */
    public record Keyspaces(List<Keyspace> keyspaces, String nextPageToken) {}

    /** A keyspace. Times are Unix seconds. */
    public record Keyspace(
            @Added long id,
            @Omitted String name,
            String state,
            @Omitted long createdAt,
            @Omitted long stateChangedAt,
            @Omitted Map<String, String> config) {}

    /** An external service that stores the metadata of keyspaces. */
    public record MetaGroup(
            String id, String addresses, MetaGroupStatus status, long assignedKeyspaces) {}

    /** Whether a group takes new keyspaces, and how many it has. */
    public record MetaGroupStatus(long assignmentCount, boolean enabled) {}

    /** The affinity groups, by id. */
    public record AffinityGroups(Map<String, AffinityGroup> affinityGroups) {}

    /**
     * Key ranges whose regions stay on the same stores.
     *
     * @param affinityRegionCount how many of its regions are on those stores
     */
    public record AffinityGroup(
            String id,
            long createTimestamp,
            @Omitted @Unsigned long leaderStoreId,
            @Omitted @Unsigned List<Long> voterStoreIds,
            String phase,
            long rangeCount,
            long regionCount,
            long affinityRegionCount) {}
}
