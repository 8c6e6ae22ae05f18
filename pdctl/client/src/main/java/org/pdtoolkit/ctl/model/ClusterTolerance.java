package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.schedule.outage.FailureDomains;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.FaultTolerance.Level;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * The failures that both the regions and PD's own quorum survive. No transaction starts without PD.
 *
 * @param summary one line, like {@link FaultTolerance#summary}
 * @param limitedAt the last level at which PD depends on one domain and no region is known to;
 *     empty if there is none
 */
public record ClusterTolerance(String summary, String limitedAt) {
    private static final String LOOPBACK = "127\\.[0-9.]+|localhost|\\[::1]";

    /**
     * Reads the labels of the members, and adds their quorum to the tolerance of the regions.
     *
     * @param members all members; empty if their states cannot be read
     */
    public static ClusterTolerance read(
            PdClient client, FaultTolerance regions, List<Member> members) {
        if (regions.levels().stream()
                .allMatch(level -> level.name().equals(FaultTolerance.STORE))) {
            return new ClusterTolerance(regions.summary(), "");
        }
        Map<Member, StoreInfo> locations = MemberLocations.read(client.connection(), members);
        boolean labeled = locations.values().stream().anyMatch(one -> !one.labels().isEmpty());
        return of(regions, locations, labeled ? RegionStates.locationLabels(client) : List.of());
    }

    static ClusterTolerance of(
            FaultTolerance regions, Map<Member, StoreInfo> locations, List<String> locationLabels) {
        List<Member> voters = locations.keySet().stream().filter(one -> !one.learner()).toList();
        List<Member> up = voters.stream().filter(one -> one.healthy() && !one.isBehind()).toList();
        int spare = up.size() - (voters.size() / 2 + 1);
        if (spare < 0) {
            return new ClusterTolerance(
                    join(
                            regions.summary(),
                            "PD's quorum is not checked: pdctl sees too few healthy members"),
                    "");
        }
        List<StoreInfo> servers = up.stream().map(locations::get).toList();
        List<Level> levels = new ArrayList<>();
        List<String> fatal = new ArrayList<>();
        Set<String> unlabeled = new TreeSet<>();
        Set<String> missingKeys = new LinkedHashSet<>();
        String limitedAt = "";
        for (Level level : regions.levels()) {
            String key = level.name();
            if (key.equals(FaultTolerance.STORE)) {
                levels.add(level);
                continue;
            }
            Map<Long, String> domains = FailureDomains.at(key, servers, locationLabels).names();
            Map<String, List<Member>> groups = new TreeMap<>();
            for (Member member : up) {
                String domain = domains.get(locations.get(member).id());
                if (domain == null) {
                    unlabeled.add(member.label());
                    missingKeys.add(key);
                } else {
                    groups.computeIfAbsent(domain, first -> new ArrayList<>()).add(member);
                }
            }
            // Members on one loopback address form a test cluster, and have no host to speak of.
            if (groups.size() == 1) {
                groups.keySet().removeIf(domain -> domain.matches(LOOPBACK));
            }
            groups.forEach((domain, held) -> {
                if (held.size() > spare) {
                    fatal.add(key + " " + domain + " (" + MemberStates.names(held) + ")");
                }
            });
            int survives = level.survives();
            while (inLargest(survives, groups) > spare) {
                survives--;
            }
            if (inLargest(1, groups) > spare && level.risks().isEmpty() && regions.complete()) {
                limitedAt = key;
            }
            levels.add(new Level(key, level.domains(), survives, level.risks(), level.unlabeled()));
        }
        String summary =
                new FaultTolerance(
                                regions.regions(),
                                regions.unavailable(),
                                regions.unreported(),
                                regions.holes(),
                                levels)
                        .summary();
        if (!fatal.isEmpty()) {
            summary = join(summary, "PD loses its quorum without " + String.join(" or ", fatal));
        }
        if (!unlabeled.isEmpty()) {
            summary = join(summary, notCounted(unlabeled, missingKeys));
        }
        return new ClusterTolerance(summary, limitedAt);
    }

    /** Returns the notice that a verdict leaves out members, because they lack labels. */
    public static String notCounted(Set<String> members, Set<String> keys) {
        return "PD members not counted, as they publish no %s label: %s"
                .formatted(String.join(" or ", keys), String.join(", ", members));
    }

    /** Returns the number of members in the largest domains. */
    private static int inLargest(int domains, Map<String, List<Member>> groups) {
        return groups.values().stream()
                .sorted((one, other) -> other.size() - one.size())
                .limit(domains)
                .mapToInt(List::size)
                .sum();
    }

    private static String join(String first, String second) {
        return first.isEmpty() ? second : first + "; " + second;
    }
}
