package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.sim.LayoutOracle.Need;

/** Generates stores in zones, racks and hosts, and the placement rules of real deployments. */
public final class Topology {
    public final Map<Long, Map<String, String>> labels = new TreeMap<>();
    private final SplittableRandom random;
    private final int zones;
    private final int tiflash;

    public Topology(SplittableRandom random) {
        this.random = random;
        zones = 2 + random.nextInt(3);
        tiflash = random.nextInt(3);
        int tikv = 4 + random.nextInt(7);
        for (long id = 1; id <= tikv + tiflash; id++) {
            long zone = id <= zones ? id - 1 : random.nextInt(zones);
            Map<String, String> own = new TreeMap<>();
            own.put("region", zone % 2 == 0 ? "east" : "west");
            own.put("zone", "z" + zone);
            own.put("rack", "r" + random.nextInt(2));
            own.put("host", "h" + random.nextInt(2));
            own.put("disk", random.nextBoolean() ? "ssd" : "hdd");
            if (id > tikv) {
                own.put("engine", "tiflash");
            }
            labels.put(id, own);
        }
    }

    /** Returns an oracle for a random rule set, which these stores may or may not satisfy. */
    public LayoutOracle rules() {
        List<Need> needs = new ArrayList<>(policy());
        if (tiflash > 0 && random.nextBoolean()) {
            needs.add(need("learner", 1 + random.nextInt(tiflash), "engine", "tiflash"));
        }
        return new LayoutOracle(labels, needs);
    }

    private List<Need> policy() {
        int some = 1 + random.nextInt(2);
        return switch (random.nextInt(10)) {
            // The default rule, as TiUP and tidb-operator configure it.
            case 0, 1 -> List.of(need("voter", 1 + 2 * random.nextInt(3), ""));
            // PRIMARY_REGION with REGIONS.
            case 2, 3 ->
                    List.of(
                            need("leader", 1, "region", "east"),
                            need("voter", some, "region", "east"),
                            need("voter", some, "region", "west"));
            // CONSTRAINTS as a dictionary.
            case 4 ->
                    List.of(
                            need("voter", 1, "zone", "z0"),
                            need("voter", 1, "zone", "z1"),
                            need("voter", 1, "disk", "ssd"));
            // LEADER_CONSTRAINTS, FOLLOWER_CONSTRAINTS and LEARNER_CONSTRAINTS.
            case 5 ->
                    List.of(
                            need("leader", 1, "disk", "ssd"),
                            need(random.nextBoolean() ? "voter" : "follower", 2, ""),
                            need("learner", 1, "region", "west"));
            // Two sites, as for dr-auto-sync.
            case 6 ->
                    List.of(
                            need("voter", 2, "region", "east"),
                            need("follower", 1, "region", "west"),
                            need("learner", 1, "region", "west"));
            case 7 -> List.of(need("voter", 1, "zone", "z1"), need("voter", 2 * some, ""));
            case 8 -> List.of(need("voter", 2, ""), need("voter", 1, "zone", "z0", "z1"));
            default -> List.of(need("follower", 2, ""), need("voter", some, "disk", "hdd"));
        };
    }

    private Need need(String role, int count, String key, String... values) {
        String level = List.of("", "", "zone", "rack", "host", "host").get(random.nextInt(6));
        return new Need(role, count, key, List.of(values), level);
    }

    static Rule rule(String id, Need need) {
        Rule rule =
                Rule.of("pd", id, Rule.Role.of(need.role()).orElseThrow(), need.count())
                        .withReplicas(need.count(), LayoutOracle.LOCATION, need.level());
        return need.key().isEmpty()
                ? rule
                : rule.withConstraints(
                        LabelConstraint.in(need.key(), need.values().toArray(String[]::new)));
    }

    /** Returns a valid layout, or half of the time one from before the rules were set. */
    public Layout layout(LayoutOracle oracle) {
        List<Long> stores = new ArrayList<>(labels.keySet());
        Collections.shuffle(stores, new Random(random.nextLong()));
        Layout valid = random.nextBoolean() ? oracle.anyValid(stores, 0) : null;
        if (valid != null) {
            return valid;
        }
        stores.removeIf(id -> labels.get(id).containsKey("engine"));
        Map<Long, Boolean> learners = new TreeMap<>();
        int count = Math.min(stores.size(), 3 + random.nextInt(3));
        stores.subList(0, count).forEach(id -> learners.put(id, learners.size() == 3));
        return new Layout(learners, stores.get(0));
    }
}
