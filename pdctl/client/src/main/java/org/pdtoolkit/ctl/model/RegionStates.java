package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.outage.ClusterFacts;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.outage.StoreHealth;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.StoreAssessment;

/** Assesses regions by the state of the stores, with the code that {@code ok-to-stop} runs. */
public record RegionStates(StoreLiveness stores, ClusterFacts facts) {
    public static RegionStates read(PdClient client) {
        StoreLiveness stores = StoreLiveness.read(client);
        List<StoreHealth> health = new ArrayList<>();
        for (long id : stores.states().keySet()) {
            health.add(new StoreHealth(stores.assess(id), 0, null));
        }
        for (long id : stores.unregistered().connected()) {
            health.add(
                    new StoreHealth(
                            StoreAssessment.unregistered(id, Settings.DEFAULTS, 0), 0, null));
        }
        return new RegionStates(stores, new ClusterFacts(health, Map.of(), Set.of()));
    }

    public RegionHealth of(Region region) {
        return new RegionHealth(facts, region, RegionScan.isReported(region));
    }

    /** Returns a store's address, or an empty string if PD has no record of the store. */
    public String address(long store) {
        return stores.get(store) == null ? "" : stores.get(store).address();
    }

    /** Returns whether every region that has a leader should have reported to this PD leader. */
    public boolean reportsAreDue(PdClient client) {
        Duration age = StoreLiveness.leaderAge(client, client.now().toEpochMilli());
        return age.isNegative()
                ? stores.in(StoreLiveness.State.UNKNOWN).isEmpty()
                : age.toSeconds() > Outages.IDLE_REPORT_SECONDS;
    }

    /** Reads the setting {@code location-labels}. */
    public static List<String> locationLabels(PdClient client) {
        return client.get("get the settings", ConfigApi.REPLICATION).locationKeys();
    }
}
