package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;

/** Tests a follower that catches up over a link with little bandwidth. */
@Tag("slow")
class SlowLinkTest {
    private final FailoverTest.Cluster cluster = new FailoverTest.Cluster(1, 3);
    private final Node leader = cluster.leader();
    private final Node far =
            cluster.nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    private int keys;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    /** Writes 200 new keys a second. */
    private void write(int seconds, int valueBytes) {
        for (int i = 0; i < 200 * seconds; i++) {
            Op.Put put = Op.Put.of(Bytes.utf8("k" + keys++), Bytes.wrap(new byte[valueBytes]));
            leader.arrive(() -> leader.runtime().kv().put(put));
            cluster.world.runFor(5 * World.MILLI);
        }
    }

    private SlowLink missWrites(int seconds, int valueBytes, long bytesPerSecond) {
        cluster.nodes.forEach(node -> cluster.separate(far, node, seconds * World.SECOND));
        write(seconds, valueBytes);
        SlowLink link = new SlowLink(cluster.world, bytesPerSecond);
        cluster.network.slowLinks.put(far, link);
        return link;
    }

    private void assertCaughtUp() {
        long lag = leader.runtime().appliedIndex() - far.runtime().appliedIndex();
        assertTrue(lag < 20, "the follower lacks " + lag + " entries");
    }

    @Test
    void eachEntryCrossesTheLinkAboutOnce() {
        SlowLink link = missWrites(2, 3_000, 200_000);
        cluster.world.runFor(10 * World.SECOND);

        assertEquals(0, link.snapshots);
        assertEquals(1, link.carriedBytes / (3_000.0 * keys), 0.1);
        assertCaughtUp();
    }

    /** The snapshot takes 7 s, and the log is compacted every 5 s. */
    @Test
    void oneSnapshotIsEnoughWhileWritesContinue() {
        SlowLink link = missWrites(6, 500, 100_000);
        write(16, 10);

        assertEquals(1, link.snapshots);
        assertCaughtUp();
        assertTrue(
                leader.runtime().appliedIndex() - leader.runtime().raftState().snapshotIndex()
                        < 1_100,
                "the log is still kept");
    }
}
