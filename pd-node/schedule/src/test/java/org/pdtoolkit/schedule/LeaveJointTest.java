package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/** Tests leaving the joint state when no remaining voter's store takes leaders. */
class LeaveJointTest {
    private final Cluster cluster = Fixture.cluster();
    private final Scheduling scheduling = new Scheduling(cluster);

    LeaveJointTest() {
        Fixture.stores(cluster, 4);
        for (long id = 1; id <= 3; id++) {
            Store store = cluster.stores().get(id);
            store.info(store.info().withState(NodeState.REMOVING));
        }
    }

    private Region report(String peers) {
        Region region = Fixture.region(1, "", "", peers);
        scheduling.regionHeartbeat(region);
        return region;
    }

    private static long target(Operator operator) {
        return ((TransferLeader) operator.steps().get(0)).to();
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "2, 3, 1", "3, 1, 2", "3, 2, 1"})
    void theLeaderGoesToAStoreThatRuns(long running, long silent, long inMaintenance) {
        Store store = cluster.stores().get(silent);
        store.heartbeat(store.stats(), cluster.now() - 60_000);
        scheduling.maintenance().set(inMaintenance, new Maintenance(0, Long.MAX_VALUE, "alice", 0));

        assertEquals(running, target(OperatorFactory.leaveJoint(cluster, report("1,2I,3,4D*"))));
    }

    @Test
    void theTransferIsDroppedOnceAnotherVoterLeads() {
        Operator operator = OperatorFactory.leaveJoint(cluster, report("1,2I,3,4D*"));
        assertTrue(scheduling.operators().add(operator));
        report("1,2I,3,4D*");
        assertEquals(Operator.Status.STARTED, operator.status());
        assertEquals(1, target(operator));

        Region elected = report("1,2I,3*,4D");

        assertEquals(Operator.Status.CANCELED, operator.status());
        assertEquals(1, OperatorFactory.leaveJoint(cluster, elected).steps().size());
    }
}
