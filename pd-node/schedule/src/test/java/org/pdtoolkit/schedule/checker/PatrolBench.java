package org.pdtoolkit.schedule.checker;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Prints the cost of a full patrol over healthy regions, and of a drain, on the thread that also
 * processes heartbeats.
 *
 * <p>The argument is the number of regions. They are spread over 100 stores in 5 zones and 50
 * hosts.
 */
public final class PatrolBench {
    private static final int STORES = 100;

    private final Cluster cluster = Fixture.cluster();
    private final int regions;

    private PatrolBench(int regions) {
        this.regions = regions;
    }

    public static void main(String[] args) {
        new PatrolBench(args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000).run();
    }

    /** Returns a 27-byte key, as TiKV encodes the start of a table's rows. */
    private static Bytes key(int number) {
        byte[] key = new byte[27];
        key[0] = 't';
        for (int i = 0; i < 4; i++) {
            key[10 + i] = (byte) (number >>> (24 - 8 * i));
        }
        return Bytes.wrap(key);
    }

    private Region region(int number) {
        long id = 1_000 + 4L * number;
        List<Peer> peers =
                List.of(
                        Peer.voter(id + 1, 1 + number % STORES),
                        Peer.voter(id + 2, 1 + (number + 1) % STORES),
                        Peer.voter(id + 3, 1 + (number + 7) % STORES));
        return Region.builder(id)
                .span(
                        new KeySpan(
                                number == 0 ? Bytes.EMPTY : key(number),
                                number == regions - 1 ? Bytes.EMPTY : key(number + 1)))
                .epoch(new Epoch(5, 5))
                .peers(peers)
                .leader(peers.get(0))
                .flow(RegionFlow.ofSize(96, 960_000))
                .reported(true)
                .build();
    }

    private void run() {
        for (int i = 0; i < STORES; i++) {
            Fixture.store(cluster, i + 1, Map.of("zone", "z" + i % 5, "host", "h" + i % 50));
        }
        for (int i = 0; i < regions; i++) {
            cluster.regions().put(region(i));
        }
        rounds("no location labels", true);
        set(Setting.LOCATION_LABELS, List.of("zone", "host"));
        rounds("by zone and host", true);
        rounds("nothing remembered", false);
        drain(1);
        drain(11);
        drain(21);
    }

    /** Drains ten stores without store limits. The stores execute each command at once. */
    private void drain(long first) {
        set(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0);
        set(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0);
        List<Store> leaving =
                LongStream.range(first, first + 10).mapToObj(cluster.stores()::get).toList();
        leaving.forEach(store -> store.info(store.info().withState(NodeState.REMOVING)));
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        FakeStores stores = new FakeStores(cluster, operators);
        long start = cpuNanos();
        while (leaving.stream()
                .anyMatch(store -> cluster.regions().onStore(store.id()).count() > 0)) {
            cluster.now(cluster.now() + 10);
            cluster.stores().all().forEach(s -> s.heartbeat(s.stats(), cluster.now()));
            patrol.tick(DiagnosisListener.SILENT, () -> false);
            stores.executeCommands();
        }
        System.out.printf(
                Locale.ROOT,
                "%-30s %,6d ms of CPU for %,d peers%n",
                "drain of ten stores",
                (cpuNanos() - start) / 1_000_000,
                stores.peersMoved());
    }

    private void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    private void rounds(String what, boolean remembering) {
        Patrol patrol = new Patrol(cluster, new OperatorController(cluster));
        if (!remembering) {
            patrol.check().fitCache().disable();
        }
        for (int i = 1; i <= 4; i++) {
            round(patrol, what + ", round " + i);
        }
    }

    private void round(Patrol patrol, String what) {
        long[] nanos = new long[1_000_000];
        int ticks = 0;
        int fits = patrol.check().fitCount();
        for (int looked = 0; looked < regions; ticks++) {
            cluster.now(cluster.now() + 10);
            cluster.stores().all().forEach(s -> s.heartbeat(s.stats(), cluster.now()));
            long start = cpuNanos();
            looked += patrol.tick(DiagnosisListener.SILENT, () -> false);
            nanos[ticks] = cpuNanos() - start;
        }
        Arrays.sort(nanos, 0, ticks);
        System.out.println(
                String.format(
                        Locale.ROOT,
                        "%-30s %,6d ms of CPU in %,6d ticks, 99th percentile %,6d us, %,9d fitted",
                        what,
                        Arrays.stream(nanos, 0, ticks).sum() / 1_000_000,
                        ticks,
                        nanos[ticks * 99 / 100] / 1_000,
                        patrol.check().fitCount() - fits));
    }

    /**
     * Returns this thread's CPU time, so that other load on the machine does not affect the result.
     */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
