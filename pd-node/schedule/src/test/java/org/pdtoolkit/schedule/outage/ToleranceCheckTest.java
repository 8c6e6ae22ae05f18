package org.pdtoolkit.schedule.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

class ToleranceCheckTest {
    private final Cluster cluster = Fixture.cluster();

    /** Adds stores 1, 2 and so on, each with labels such as {@code zone=z1,rack=r1}. */
    private void stores(String... labels) {
        for (int i = 0; i < labels.length; i++) {
            Map<String, String> parsed = new HashMap<>();
            for (String label : labels[i].split(",", -1)) {
                String[] parts = label.split("=", -1);
                parsed.put(parts[0], parts[1]);
            }
            Fixture.store(cluster, i + 1, parsed);
        }
    }

    private FaultTolerance tolerance(String first, String second) {
        cluster.regions().put(Fixture.region(100, "", "m", first));
        cluster.regions().put(Fixture.region(101, "m", "", second));
        return tolerance();
    }

    private FaultTolerance tolerance() {
        return new ClusterSnapshot(
                        cluster,
                        new OperatorController(cluster),
                        new MaintenanceTracker(cluster),
                        List.of())
                .tolerance();
    }

    @Test
    void usesTheLabelsOfTheStoresWithoutLocationLabels() {
        stores("zone=z1", "Zone=Z1", "zone=z2,disk=ssd", "zone=z3", "engine=tiflash");

        FaultTolerance tolerance = tolerance("1*,2,3,5L", "1*,3,4");

        assertEquals(
                "survives any 1 store and any 1 host, but not zone z1: 1 region",
                tolerance.summary());
        assertEquals(
                List.of(new FaultTolerance.Risk("z1", 1, 1)), tolerance.levels().get(2).risks());
    }

    @Test
    void fiveReplicasSurviveTwoStoresButOnlyOneZone() {
        stores("zone=a", "zone=a", "zone=b", "zone=b", "zone=c");

        assertEquals(
                "survives any 2 stores, any 2 hosts and any 1 zone",
                tolerance("1*,2,3,4,5", "1,2,3*,4,5").summary());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1*,2,3,4,5 | 1*,2,3,4,5,6,7 | 2
                    1*,2,3,4,5 | 1*,2,3,4       | 1
                    1*,2,3     | 1*,2,3,4,5     | 1
                    1*,2,3,4,5 | 1*,2,3,4L,5L   | 1
                    1*,2,3,4,5 | 1*,2           | 0
                    """)
    void theRegionWithTheFewestVotersDecides(String first, String second, int survives) {
        Fixture.stores(cluster, 7);

        assertEquals(survives, tolerance(first, second).levels().get(0).survives());
    }

    @Test
    void racksOfDifferentZonesAreDifferentRacks() {
        stores("zone=a,rack=r", "zone=b,rack=r", "zone=c,rack=r", "zone=c,rack=r");

        assertEquals(
                "survives any 1 store and any 1 host, but not rack c/r: 1 region, nor zone c: 1"
                        + " region",
                tolerance("1*,2,3", "1*,3,4").summary());
    }

    @Test
    void storesAtOneAddressShareAHost() {
        Fixture.stores(cluster, 3);
        cluster.stores().get(1).info(StoreInfo.of(1, "[::1]:20160", Map.of()));
        cluster.stores().get(2).info(StoreInfo.of(2, "[::1]:20161", Map.of()));

        assertEquals(
                "survives any 1 store, but not host [::1]: 2 regions",
                tolerance("1*,2,3", "1*,2,3").summary());
    }

    @Test
    void aDeadStoreIsARiskButNoMisplacement() {
        Fixture.stores(cluster, 4);
        cluster.stores().get(4).heartbeat(StoreStats.NONE, cluster.now() - 60_000);

        FaultTolerance tolerance = tolerance("1*,2,4", "1*,3,4");

        assertEquals(new FaultTolerance.Risk("1", 2, 0), tolerance.levels().get(0).risks().get(0));
        assertEquals(0, tolerance.levels().get(0).survives());
        assertEquals(
                "none: 1 region already without a quorum", tolerance("1*,4", "1*,2,3").summary());
    }

    @Test
    void whatCannotBeCheckedIsNotSurvived() {
        stores("zone=a", "zone=b", "x=y");
        cluster.settings(cluster.settings().with(Setting.LOCATION_LABELS, List.of("zoen")));

        assertEquals(
                "survives any 1 store and any 1 host; not checked: 3 stores without the label"
                        + " zoen and 1 store without the label zone",
                tolerance("1*,2,3", "1*,2,3").summary());
        cluster.regions().startLeadership();
        assertEquals(0, tolerance().levels().get(0).survives());
    }
}
