package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.List;

/**
 * The failures that all regions would survive now.
 *
 * @param regions the number of regions that PD knows
 * @param unavailable the number of regions that already lack a quorum
 * @param unreported the number of other regions that could not be checked
 * @param holes the number of key ranges without a region
 * @param levels stores, hosts, and then the labels
 */
public record FaultTolerance(
        long regions, long unavailable, long unreported, long holes, List<Level> levels) {
    public static final String STORE = "store";
    public static final String HOST = "host";

    /** The usual keys of location labels, from the largest domain to the smallest. */
    public static final List<String> LOCATION_LABELS =
            List.of("region", "dc", "zone", "az", "rack", HOST);

    /**
     * One kind of failure domain.
     *
     * @param name {@link #STORE}, {@link #HOST} or a label key
     * @param domains the number of stores, hosts or label values
     * @param survives how many domains may fail together, whichever they are: 0, 1 or 2. It is 0 if
     *     anything could not be checked
     * @param risks the domains whose loss would stop regions, the worst first
     * @param unlabeled the stores that lack the label
     */
    public record Level(
            String name, long domains, int survives, List<Risk> risks, List<Long> unlabeled) {
        public Level {
            risks = List.copyOf(risks);
            unlabeled = List.copyOf(unlabeled);
        }
    }

    /**
     * A domain whose loss would stop regions.
     *
     * @param misplaced how many of these regions have too many voters in the domain, so that they
     *     would stop even if all other peers were healthy
     */
    public record Risk(String domain, long regions, long misplaced) {}

    public FaultTolerance {
        levels = List.copyOf(levels);
    }

    /** Returns whether the whole key space was checked. */
    public boolean complete() {
        return unreported == 0 && holes == 0;
    }

    /**
     * Returns one line, such as {@code survives any 1 store and any 1 host, but not zone z1: 34
     * regions}.
     */
    public String summary() {
        if (unavailable > 0) {
            return "none: " + count(unavailable, "region") + " already without a quorum";
        }
        List<String> survived = new ArrayList<>();
        List<String> fatal = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (Level level : levels) {
            if (level.survives() > 0) {
                survived.add("any " + count(level.survives(), level.name()));
            } else if (!level.risks().isEmpty()) {
                fatal.add(worst(level));
            } else if (!level.unlabeled().isEmpty()) {
                unknown.add(
                        count(level.unlabeled().size(), STORE)
                                + " without the label "
                                + level.name());
            }
        }
        if (unreported > 0) {
            unknown.add(count(unreported, "region") + " without a heartbeat");
        }
        if (holes > 0) {
            unknown.add(count(holes, "key range") + " without a region");
        }
        List<String> parts = new ArrayList<>();
        String not = String.join(", nor ", fatal);
        if (!survived.isEmpty()) {
            parts.add("survives " + and(survived) + (not.isEmpty() ? "" : ", but not " + not));
        } else if (!not.isEmpty()) {
            parts.add("does not survive the loss of " + not);
        }
        if (!unknown.isEmpty()) {
            parts.add("not checked: " + and(unknown));
        }
        return String.join("; ", parts);
    }

    private static String worst(Level level) {
        Risk worst = level.risks().get(0);
        int others = level.risks().size() - 1;
        return level.name()
                + " "
                + worst.domain()
                + ": "
                + count(worst.regions(), "region")
                + (others == 0 ? "" : " (or " + count(others, "other " + level.name()) + ")");
    }

    private static String and(List<String> items) {
        int last = items.size() - 1;
        return last == 0
                ? items.get(0)
                : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }

    private static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
