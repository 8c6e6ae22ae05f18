package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * A partition of the TiKV stores into groups that fail together, such as the zones.
 *
 * @param level {@code store}, {@code host} or a label key
 * @param names the name of each store's domain, by store id
 * @param unlabeled the stores that lack the label and so belong to no known domain
 */
public record FailureDomains(String level, Map<Long, String> names, List<Long> unlabeled) {
    /** Labels that describe a store's purpose or hardware, not its location. */
    private static final Set<String> NOT_LOCATIONS =
            Set.of("engine", "engine_role", "specialuse", "exclusive", "disk", "disk_type");

    /** Returns the levels: stores, hosts, and then each label that distinguishes stores. */
    static List<FailureDomains> of(List<StoreHealth> all, List<String> locationLabels) {
        List<StoreInfo> stores =
                all.stream()
                        .map(StoreHealth::info)
                        .filter(store -> store.state() != NodeState.REMOVED && !store.tiflash())
                        .toList();
        List<String> configured = locationLabels.stream().map(FailureDomains::lower).toList();
        Set<String> present = new TreeSet<>();
        stores.forEach(store -> store.labels().keySet().forEach(key -> present.add(lower(key))));
        present.removeIf(key -> NOT_LOCATIONS.contains(key) || key.startsWith("$"));
        List<FailureDomains> levels = new ArrayList<>();
        levels.add(by(FaultTolerance.STORE, stores, store -> Long.toUnsignedString(store.id())));
        levels.add(at(FaultTolerance.HOST, stores, configured));
        Set<String> keys = new LinkedHashSet<>();
        for (int i = configured.size() - 1; i >= 0; i--) {
            keys.add(configured.get(i));
        }
        keys.addAll(present);
        keys.remove(FaultTolerance.HOST);
        for (String key : keys) {
            FailureDomains level = byLabel(key, stores, configured);
            if (level.count() > 1
                    || configured.contains(key)
                    || FaultTolerance.LOCATION_LABELS.contains(key)) {
                levels.add(level);
            }
        }
        return levels;
    }

    /** Groups servers by a label. Hosts come from the addresses unless all have that label. */
    public static FailureDomains at(
            String key, List<StoreInfo> servers, List<String> locationLabels) {
        FailureDomains labeled =
                byLabel(key, servers, locationLabels.stream().map(FailureDomains::lower).toList());
        return key.equals(FaultTolerance.HOST) && !labeled.unlabeled.isEmpty()
                ? by(key, servers, FailureDomains::host)
                : labeled;
    }

    /** Returns the number of domains. */
    int count() {
        return new HashSet<>(names.values()).size();
    }

    /**
     * Groups stores by a label. As in PD, rack r1 of zone z1 is not rack r1 of zone z2; such
     * domains are named by their path, as in {@code z1/r1}.
     */
    private static FailureDomains byLabel(
            String key, List<StoreInfo> stores, List<String> configured) {
        boolean nested = key.equals("rack") || key.equals(FaultTolerance.HOST);
        List<String> order =
                configured.contains(key)
                        ? configured
                        : nested ? FaultTolerance.LOCATION_LABELS : List.of(key);
        // A parent label that some of the grouped stores lack would split one domain in two.
        List<StoreInfo> grouped = stores.stream().filter(s -> !s.label(key).isEmpty()).toList();
        List<String> path =
                order.subList(0, order.indexOf(key) + 1).stream()
                        .filter(label -> grouped.stream().noneMatch(s -> s.label(label).isEmpty()))
                        .toList();
        FailureDomains plain = by(key, stores, store -> lower(store.label(key)));
        FailureDomains qualified =
                by(key, stores, store -> store.label(key).isEmpty() ? "" : path(store, path));
        return qualified.count() > plain.count() ? qualified : plain;
    }

    private static String path(StoreInfo store, List<String> keys) {
        return lower(keys.stream().map(store::label).collect(Collectors.joining("/")));
    }

    private static FailureDomains by(
            String level, List<StoreInfo> stores, Function<StoreInfo, String> domain) {
        Map<Long, String> names = new HashMap<>();
        List<Long> unlabeled = new ArrayList<>();
        for (StoreInfo store : stores) {
            String name = domain.apply(store);
            if (name.isEmpty()) {
                unlabeled.add(store.id());
            } else {
                names.put(store.id(), name);
            }
        }
        return new FailureDomains(level, names, unlabeled);
    }

    /** Returns the store's address without the port. */
    private static String host(StoreInfo store) {
        return lower(store.address().replaceFirst(":\\d+$", ""));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
