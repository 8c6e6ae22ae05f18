package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.Json;

/** Formats parts of a region's JSON for tables. */
public final class RegionText {
    private RegionText() {}

    /**
     * Lists the stores of the peers. The leader has a star; learner, down and pending peers are
     * labelled.
     */
    public static String peers(Object region) {
        String leader = Json.text(Json.field(region, "leader"), "id");
        List<String> down = new ArrayList<>();
        for (Object peer : Json.list(region, "down_peers")) {
            down.add(Json.text(Json.field(peer, "peer"), "id"));
        }
        List<String> pending = new ArrayList<>();
        for (Object peer : Json.list(region, "pending_peers")) {
            pending.add(Json.text(peer, "id"));
        }
        List<String> texts = new ArrayList<>();
        for (Object peer : Json.list(region, "peers")) {
            String id = Json.text(peer, "id");
            String mark = id.equals(leader) ? "*" : "";
            if (Json.text(peer, "role_name").equals("Learner")) {
                mark += " learner";
            }
            if (down.contains(id)) {
                mark += " down";
            } else if (pending.contains(id)) {
                mark += " pending";
            }
            texts.add(Json.text(peer, "store_id") + mark);
        }
        return String.join(", ", texts);
    }
}
