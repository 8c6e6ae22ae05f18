package org.pdtoolkit.schedule.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Manages affinity groups. The region label {@link #LABEL} assigns regions to a group. The group's
 * stores are set by an administrator, or taken from its first region that satisfies the placement
 * rules.
 *
 * <p>While a group's stores are healthy, its regions are moved to them and are excluded from
 * balancing. While one of the stores is temporarily unavailable, the regions stay where they are.
 * After ten minutes, or immediately if a store is down or being removed, the regions are balanced
 * normally until the group has new stores.
 *
 * <p>Source: PD's {@code pkg/schedule/affinity}.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class AffinityGroups {
    /** The region label whose value is the id of the region's group. */
    public static final String LABEL = RegionLabels.AFFINITY_GROUP;

    private static final long DEGRADED_TIMEOUT_MILLIS = 600_000;
    private static final long INTERVAL_MILLIS = 10_000;

    /** A region in a group may split once it reaches this multiple of the maximum merge size. */
    private static final long SPLIT_FACTOR = 4;

    private static final long SPARE_MIB = 10;

    private enum Availability {
        FINE,
        IN_TROUBLE,
        LOST
    }

    /** The runtime state of a group. */
    private static final class GroupState {
        private AffinityGroup group;
        private Availability stores = Availability.IN_TROUBLE;
        private long lostAt;

        /**
         * For each region that the affinity checker has visited, whether the region is already on
         * the group's stores. Keyed by region id.
         */
        private final Map<Long, Boolean> regions = new HashMap<>();

        private GroupState(AffinityGroup group, long lostAt) {
            this.group = group;
            this.lostAt = lostAt;
        }

        private boolean lost(long now) {
            return stores == Availability.LOST
                    || (stores == Availability.IN_TROUBLE && now > lostAt);
        }

        private void become(Availability changed, long now) {
            if (lost(now)) {
                stores = Availability.LOST;
            }
            if (changed == Availability.IN_TROUBLE && stores == Availability.FINE) {
                lostAt = now + DEGRADED_TIMEOUT_MILLIS;
            }
            if (changed != Availability.IN_TROUBLE || stores == Availability.FINE) {
                stores = changed;
            }
            regions.replaceAll((id, fits) -> false);
        }
    }

    /**
     * A group's state as shown in the API.
     *
     * @param ranges the number of key ranges in the group
     * @param regions the number of its regions that have been checked
     * @param fitting the number of checked regions that are on the group's stores
     */
    public record View(
            AffinityGroup group, boolean followed, int ranges, int regions, int fitting) {}

    private final Cluster cluster;
    private final Map<String, GroupState> groups = new TreeMap<>();
    private final Set<String> decided = new HashSet<>();
    private Map<Long, Reason> unavailableStores = Map.of();
    private long nextLook;

    AffinityGroups(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the id of the label rule that holds the group's key ranges. */
    public static String ruleId(String id) {
        return LABEL + "/" + id;
    }

    /**
     * Returns the id of the affinity group that a region label rule belongs to, or null if it
     * belongs to none.
     */
    public String owner(LabelRule rule) {
        String id = rule.id().substring(rule.id().indexOf('/') + 1);
        return groups.containsKey(id) && rule.id().equals(ruleId(id)) ? id : null;
    }

    public int size() {
        return groups.size();
    }

    public boolean isEmpty() {
        return groups.isEmpty();
    }

    /**
     * Updates the in-memory group from its persisted record.
     *
     * @param stored the persisted group, or null if the group was deleted
     */
    public void applyStored(String id, AffinityGroup stored) {
        GroupState standing = groups.get(id);
        decided.remove(id);
        if (stored == null) {
            groups.remove(id);
        } else if (standing == null) {
            groups.put(id, new GroupState(stored, cluster.now() + DEGRADED_TIMEOUT_MILLIS));
        } else if (!stored.equals(standing.group)) {
            place(standing, stored);
        }
    }

    private void place(GroupState standing, AffinityGroup group) {
        standing.group = group;
        standing.become(
                group.placed() ? Availability.FINE : Availability.IN_TROUBLE, cluster.now());
    }

    private GroupState of(Region region) {
        return groups.isEmpty() ? null : groups.get(cluster.labels().value(region, LABEL));
    }

    /**
     * Returns whether balance schedulers must skip the region because its affinity group pins it to
     * specific stores.
     */
    public boolean excludesFromBalancing(Region region) {
        GroupState standing = of(region);
        return standing != null && standing.group.placed() && !standing.lost(cluster.now());
    }

    /**
     * Returns the region's affinity group, or null if it has none, and counts the region in that
     * group's statistics.
     */
    public AffinityGroup observe(Region region) {
        GroupState standing = of(region);
        if (standing == null) {
            return null;
        }
        standing.regions.put(region.id(), enforced(standing) && standing.group.matches(region));
        return standing.group;
    }

    private boolean enforced(GroupState standing) {
        return standing.stores == Availability.FINE && standing.group.placed();
    }

    /** Returns whether the group's regions should be moved to its stores. */
    public boolean enforced(String id) {
        GroupState standing = groups.get(id);
        return standing != null && enforced(standing);
    }

    /** Marks the group's stores as healthy at an administrator's request. */
    public void markAvailable(String id) {
        GroupState standing = groups.get(id);
        if (standing != null) {
            place(standing, standing.group);
        }
    }

    /**
     * Marks the stores chosen for an affinity group as unusable, so that new ones are chosen.
     * Called when those stores violate the placement rules.
     */
    public void release(String id) {
        groups.get(id).become(Availability.LOST, cluster.now());
    }

    /**
     * Proposes the region's stores as the stores of its affinity group. The region must satisfy the
     * placement rules. A group that has no usable stores adopts the proposed ones if they are
     * available. Any other group keeps its voter stores, so only its leader store can change.
     */
    public void offer(String id, Region region) {
        GroupState standing = groups.get(id);
        AffinityGroup there = standing.group.at(region);
        boolean free = !standing.group.placed() || standing.lost(cluster.now());
        if ((free || there.voters().equals(standing.group.voters()))
                && unavailableStores(there).isEmpty()) {
            if (!there.equals(standing.group)) {
                decided.add(id);
            }
            place(standing, there);
        }
    }

    /**
     * Returns the groups whose newly chosen stores must be persisted. A group is returned until its
     * record is written, so that a failed write is retried.
     */
    public List<AffinityGroup> unstored() {
        return decided.stream().map(id -> groups.get(id).group).toList();
    }

    /** Checks the availability of the stores, at most once every ten seconds. */
    public void tick() {
        long now = cluster.now();
        if (groups.isEmpty() || now < nextLook) {
            return;
        }
        nextLook = now + INTERVAL_MILLIS;
        Map<Long, Reason> seen = new HashMap<>();
        for (Store store : cluster.stores().all()) {
            Reason reason = unavailableReason(store);
            if (reason != null) {
                seen.put(store.id(), reason);
            }
        }
        if (seen.equals(unavailableStores)) {
            return;
        }
        unavailableStores = seen;
        for (GroupState standing : groups.values()) {
            if (standing.group.placed() && !standing.lost(now)) {
                Collection<Reason> found = unavailableStores(standing.group).values();
                Availability changed =
                        found.isEmpty() ? Availability.FINE : Availability.IN_TROUBLE;
                if (found.stream().anyMatch(AffinityGroups::isPermanent)) {
                    changed = Availability.LOST;
                }
                if (changed != standing.stores) {
                    standing.become(changed, now);
                }
            }
        }
    }

    private Reason unavailableReason(Store store) {
        Reason reason = StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.LOW);
        if (reason == Reason.STORE_UNHEARD) {
            // PD's API has one word for both.
            return Reason.STORE_DISCONNECTED;
        }
        return reason == null && StoreFilter.lowSpace(cluster, store)
                ? Reason.STORE_LOW_SPACE
                : reason;
    }

    private static boolean isPermanent(Reason reason) {
        return reason == Reason.STORE_REMOVED
                || reason == Reason.STORE_REMOVING
                || reason == Reason.STORE_DOWN;
    }

    /**
     * Returns the group's unavailable stores with their reasons. A store that only rejects leaders
     * is still available for followers.
     */
    public Map<Long, Reason> unavailableStores(AffinityGroup group) {
        Map<Long, Reason> found = new TreeMap<>(Long::compareUnsigned);
        for (long storeId : group.voters()) {
            Reason reason = unavailableStores.get(storeId);
            boolean onlyLeaders =
                    reason == Reason.STORE_REJECT_LEADER || reason == Reason.STORE_BUSY;
            if (reason != null && (!onlyLeaders || storeId == group.leader())) {
                found.put(storeId, reason);
            }
        }
        return found;
    }

    /**
     * Returns whether automatic splits of the region must be rejected, because the affinity checker
     * would immediately merge the resulting regions again.
     */
    public boolean blocksAutoSplit(Region region) {
        long mib = cluster.settings().count(Setting.MAX_AFFINITY_MERGE_REGION_SIZE);
        long most = (mib + SPARE_MIB) * SPLIT_FACTOR;
        return mib != 0
                && cluster.settings().count(Setting.AFFINITY_SCHEDULE_LIMIT) != 0
                && region.sizeMib() < most
                && region.keys() < most * RegionSizes.KEYS_PER_MIB
                && excludesFromBalancing(region);
    }

    /** Returns all groups, ordered by id. */
    public List<View> all() {
        return groups.keySet().stream().map(this::get).toList();
    }

    /** Returns the group, or null if it does not exist. */
    public View get(String id) {
        GroupState standing = groups.get(id);
        if (standing == null) {
            return null;
        }
        standing.regions
                .keySet()
                .removeIf(region -> {
                    Region known = cluster.regions().get(region);
                    return known == null || of(known) != standing;
                });
        LabelRule keys = cluster.labels().get(ruleId(id));
        return new View(
                standing.group,
                enforced(standing),
                keys == null ? 0 : keys.spans().size(),
                standing.regions.size(),
                (int) standing.regions.values().stream().filter(fits -> fits).count());
    }
}
