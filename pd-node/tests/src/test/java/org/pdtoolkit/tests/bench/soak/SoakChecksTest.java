package org.pdtoolkit.tests.bench.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.bench.LiveHeap;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.pdpb.Region;

/** Plants a violation for each check that needs no cluster. */
class SoakChecksTest {
    @Test
    void anAcknowledgedValueMustBeReadUnlessAnUnacknowledgedWriteArrivesLate() {
        Register register = new Register();
        register.acknowledged(register.next());
        long late = register.next();
        register.acknowledged(register.next());
        assertFalse(register.accepts(value -> value == 1), "the value before the last");
        assertFalse(register.accepts(value -> false), "no value");
        assertTrue(register.accepts(value -> value == 3));
        assertTrue(register.accepts(value -> value == late));
        assertFalse(register.accepts(value -> value == 3), "a write takes effect only once");
    }

    @Test
    void theCallerOfAConnectionIsFoundWithoutReadingIt(@TempDir Path directory) throws IOException {
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(Ports.address());
            List<String> dial =
                    List.of("bash", "-c", "read </dev/tcp/127.0.0.1/" + listener.getLocalPort());
            try (NodeProcess one = new NodeProcess("one", directory.resolve("one"), dial);
                    NodeProcess two = new NodeProcess("two", directory.resolve("two"), dial)) {
                one.start();
                try (Socket first = listener.accept()) {
                    two.start();
                    try (Socket second = listener.accept()) {
                        assertEquals(
                                Optional.of(one), SocketOwner.callerOf(first, List.of(two, one)));
                        assertEquals(
                                Optional.of(two), SocketOwner.callerOf(second, List.of(one, two)));
                        assertEquals(Optional.empty(), SocketOwner.callerOf(second, List.of(one)));
                    }
                }
            }
        }
    }

    @Test
    void aRepeatedIdIsAViolation() {
        List<String> logged = new ArrayList<>();
        IdCheck ids = new IdCheck(new Violations(logged::add));
        List.of(7L, 400_000L, 8L, 7L).forEach(ids::add);
        assertEquals(List.of("VIOLATION: id 7 was allocated twice"), logged);
    }

    /** Returns the net heap of a member with 20,000 regions and 16 MiB of other objects. */
    private static double netMib(long extraRegions, long extraPeers) {
        long regions = 20_000 + extraRegions;
        long peers = 60_000 + extraPeers;
        String histogram =
                String.format(
                        Locale.ROOT,
                        """
                           1:  %d  %d  org.pdtoolkit.schedule.region.Region
                           2:  %d  %d  org.pdtoolkit.schedule.region.Peer
                        Total  1000000  %d
                        """,
                        regions,
                        regions * 168,
                        peers,
                        peers * 40,
                        regions * 168 + peers * 40 + (16 << 20));
        return Sampler.netMib(new LiveHeap(histogram), 20_000);
    }

    @Test
    void theNetHeapIgnoresTheSyncBufferButNotRegionsBeyondIt() {
        double empty = netMib(0, 0);
        assertEquals(empty, netMib(20_000, 0), 0.01, "old versions that share their peers");
        assertEquals(empty, netMib(20_000, 60_000), 0.01, "old versions with their own peers");
        assertEquals(empty + 4.8, netMib(50_000, 0), 0.01, "leaked regions");
        assertEquals(empty + 1.91, netMib(0, 50_000), 0.01, "leaked peers");
    }

    private static TsoHistory received(long time, long timestamp) {
        TsoHistory history = new TsoHistory();
        history.add(time, time + 1, timestamp, timestamp);
        return history;
    }

    @Test
    void timestampsAreComparedAcrossRounds() {
        List<TsoHistory> first = List.of(received(0, 10), received(2, 20));
        assertEquals(
                List.of(),
                TimestampCheck.violations(first, List.of(received(4, 30), received(6, 40))));
        assertEquals(
                1,
                TimestampCheck.violations(first, List.of(received(4, 15), received(6, 40))).size());
    }

    @Test
    void localTimestampsAreUniqueAndOrderedOnlyAgainstGlobalOnes() {
        TsoHistory global = received(0, 10);
        assertEquals(0, localViolations(global, received(2, 30), received(4, 20)));
        assertEquals(1, localViolations(global, received(2, 30), received(4, 30)));
        assertEquals(1, localViolations(global, received(2, 30), received(4, 5)));
    }

    private static int localViolations(TsoHistory... histories) {
        return TimestampCheck.violations(List.of(), List.of(histories)).size();
    }

    private static Region region(long id, String start, String end) {
        Region.Builder region = Region.newBuilder();
        region.getRegionBuilder()
                .setId(id)
                .setStartKey(ByteString.copyFromUtf8(start))
                .setEndKey(ByteString.copyFromUtf8(end));
        return region.build();
    }

    @Test
    void regionsMustCoverTheKeySpaceAndEqualThoseOfTheStores() {
        Region left = region(1, "", "m");
        List<Region> stores = List.of(left, region(2, "m", ""));
        assertEquals(Optional.empty(), RegionCheck.difference(stores, stores));
        Region.Builder otherLeader = stores.get(1).toBuilder();
        otherLeader.getLeaderBuilder().setId(9);
        for (Region right : List.of(region(3, "m", ""), otherLeader.build())) {
            assertTrue(RegionCheck.difference(stores, List.of(left, right)).isPresent());
        }
        assertTrue(RegionCheck.difference(stores, List.of(left)).isPresent());
        for (List<Region> broken :
                List.of(
                        List.of(left),
                        List.of(left, region(2, "a", "")),
                        List.of(left, region(2, "x", "")))) {
            assertTrue(RegionCheck.difference(broken, broken).orElseThrow().startsWith("gap"));
        }
    }

    @Test
    void onlyATransferIsNoExcuseForAFailedHttpRequest() {
        Violations violations = new Violations(line -> {});
        FailedCalls failures = new FailedCalls(violations);
        failures.onFailure(HttpLoad.NAME, System.nanoTime(), "during a kill");
        failures.faultIsPlanned();
        failures.onFailure("a timestamp request", System.nanoTime() + 1, "not leader");
        assertEquals(List.of(), violations.first());

        failures.onFailure(HttpLoad.NAME, System.nanoTime() + 1, "status 500");

        assertEquals(1, violations.first().size());
    }

    @Test
    void healthMayOnlyReportAMissingLeaderWhileItChanges() {
        Violations violations = new Violations(line -> {});
        FailedCalls failures = new FailedCalls(violations);
        String unhealthy = "GET /health: 503 {\"health\":\"false\",\"reason\":\"%s\"}";
        String noLeader = unhealthy.formatted("RAFT NO LEADER");
        failures.faultIsPlanned();
        failures.onFailure(HttpLoad.NAME, System.nanoTime() + 1, noLeader);
        assertEquals(List.of(), violations.first());

        failures.onFailure(
                HttpLoad.NAME, System.nanoTime() + 1, unhealthy.formatted("RANGE ERROR"));
        failures.recovered();
        failures.onFailure(HttpLoad.NAME, System.nanoTime() + 1, noLeader);

        assertEquals(2, violations.first().size());
    }

    @Test
    void waitingForAHeartbeatIsNoFailedCallButARetriedCallIsOne(@TempDir Path directory)
            throws IOException {
        Violations violations = new Violations(line -> {});
        FailedCalls failures = new FailedCalls(violations);
        failures.recovered();
        SoakRun.Options options =
                new SoakRun.Options(
                        Path.of("never-started"),
                        "file",
                        false,
                        2,
                        Duration.ZERO,
                        Duration.ZERO,
                        1,
                        directory,
                        List.of());
        List<Region> split = List.of(region(2, "", "m"), region(1, "m", ""));
        Iterator<List<Region>> scans = List.of(List.of(region(1, "", "")), split).iterator();
        try (SoakCluster cluster = new SoakCluster(options, failures)) {
            RegionCheck.awaitAgreement(cluster, () -> split, scans::next);
            assertFalse(scans.hasNext(), "the first scan was accepted");
            assertEquals(List.of(), violations.first());

            cluster.retry(
                    "a read",
                    () -> {
                        if (failures.count() == 0) {
                            throw new IOException("reset");
                        }
                    });
            assertEquals(
                    List.of("a read failed without a fault: java.io.IOException: reset"),
                    violations.first());
        }
    }
}
