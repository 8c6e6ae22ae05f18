package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Sizes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** The cluster-wide checks: quorum, leader, stores and replicas. */
final class ClusterChecks {
    private static final double FULL_SHARE = 0.8;

    private final PdClient client;
    private final Members members;
    private final DoctorReport checkup;

    ClusterChecks(PdClient client, Members members, DoctorReport checkup) {
        this.client = client;
        this.members = members;
        this.checkup = checkup;
    }

    void run() {
        if (!quorum()) {
            // Skip the remaining checks, because they need a leader.
            return;
        }
        priorities();
        try {
            stores();
            replicas();
        } catch (CtlException e) {
            if (e.getMessage().contains("ErrNotBootstrapped")) {
                checkup.ok("stores", "no store has joined yet");
            } else {
                checkup.failed("stores", e.getMessage(), e.hint());
            }
        }
    }

    private Object tree(String what, String path) {
        return Json.parse(client.get(what, "/pd/api/v1/" + path).body());
    }

    private boolean quorum() {
        List<String> ill = new ArrayList<>();
        String body = client.getLocal("get the member health", "/pd/api/v1/health").body();
        int all = 0;
        if (Json.parse(body) instanceof List<?> healths) {
            all = healths.size();
            for (Object health : healths) {
                if (!Json.text(health, "health").equals("true")) {
                    ill.add(Json.text(health, "name"));
                }
            }
        }
        String counted = all - ill.size() + " of " + all + " members are healthy";
        boolean majority = 2 * ill.size() < all;
        if (!majority || members.leader().isEmpty()) {
            checkup.failed(
                    "quorum",
                    counted + (majority ? ", but there is no leader" : ", which is not a majority"),
                    majority
                            ? "check the members' logs for failed elections"
                            : "start " + String.join(", ", ill));
            return false;
        }
        int spare = (all - 1) / 2 - ill.size();
        if (ill.isEmpty()) {
            checkup.ok("quorum", counted + ", " + members.leader() + " is the leader");
        } else {
            checkup.warning(
                    "quorum",
                    counted + "; unhealthy: " + String.join(", ", ill),
                    "restart the unhealthy members: "
                            + (spare == 0
                                    ? "one more failure stops the cluster"
                                    : "the cluster tolerates only " + spare + " more failure(s)"));
        }
        return true;
    }

    private void priorities() {
        long own = members.priorityOf(members.leader());
        for (Members.Member member : members.members()) {
            if (member.leaderPriority() > own) {
                checkup.warning(
                        "priorities",
                        member.name()
                                + " has a higher leader priority, but "
                                + members.leader()
                                + " is the leader",
                        "wait a minute for the leader transfer; if none happens, check"
                                + " the higher-priority member for lag or write errors");
                return;
            }
        }
    }

    private void stores() {
        Map<String, List<String>> states = new LinkedHashMap<>();
        List<String> full = new ArrayList<>();
        List<?> stores = Json.list(tree("get the stores", "stores"), "stores");
        for (Object item : stores) {
            Object store = Json.field(item, "store");
            Object status = Json.field(item, "status");
            String id = Json.text(store, "id");
            states.computeIfAbsent(Json.text(store, "state_name"), s -> new ArrayList<>()).add(id);
            double capacity = Sizes.bytes(Json.text(status, "capacity"));
            double free = Sizes.bytes(Json.text(status, "available"));
            if (capacity > 0 && free < (1 - FULL_SHARE) * capacity) {
                full.add(id);
            }
        }
        int up = states.getOrDefault("Up", List.of()).size();
        List<String> silent = new ArrayList<>(states.getOrDefault("Down", List.of()));
        silent.addAll(states.getOrDefault("Disconnected", List.of()));
        if (silent.isEmpty()) {
            checkup.ok(
                    "stores",
                    up + " of " + stores.size() + " stores are up; none is down or disconnected");
        } else {
            checkup.failed(
                    "stores",
                    "no heartbeats from store " + String.join(", ", silent),
                    "restart the store, or run 'pdctl store delete "
                            + silent.get(0)
                            + "' to replace it");
        }
        if (!full.isEmpty()) {
            checkup.warning(
                    "space",
                    "less than 20% of the disk is free on store " + String.join(", ", full),
                    "add stores or disk space; PD stops moving regions to a store that"
                            + " is nearly full");
        }
    }

    private void replicas() {
        String text = Json.text(tree("get the configuration", "config/replicate"), "max-replicas");
        List<String> wrong = new ArrayList<>();
        for (String kind : List.of("miss-peer", "down-peer", "pending-peer")) {
            String count = Json.text(tree("check the regions", "regions/check/" + kind), "count");
            if (!count.isEmpty() && !count.equals("0")) {
                wrong.add(count + " with " + kind);
            }
        }
        if (wrong.isEmpty()) {
            checkup.ok("replicas", "all regions have " + text + " replicas");
        } else {
            checkup.warning(
                    "replicas",
                    "unhealthy regions: " + String.join(", ", wrong),
                    "follow the repair with 'pdctl operator show'; if a region is"
                            + " stuck, run 'pdctl explain region ID'");
        }
    }
}
