package org.pdtoolkit.tests.process.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.bench.FailoverBench;
import org.pdtoolkit.tests.bench.FailoverBench.Plan;
import org.pdtoolkit.tests.process.HostFaultWeaver;
import org.pdtoolkit.tests.process.HostFaults;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/** Repeatedly kills the leader while the members' wall clocks jump by up to an hour. */
class WrongClocksTest {
    private static final int KILLS = Integer.getInteger("clock.kills", 20);
    private static final int TRANSFERS = Integer.getInteger("clock.transfers", 5);

    /** Large enough to allocate a billion timestamps over 200 kills. */
    private static final int COUNT_MAX = 16_384;

    private static final long OFF_MILLIS_MAX = 3_600_000;

    @TempDir Path directory;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void timestampsNeitherRepeatNorStepBack() throws IOException {
        run(5, 2);
    }

    @Test
    @Tag("long")
    void norDoTheyOverManyKills() throws IOException {
        run(KILLS, TRANSFERS);
    }

    private void run(int kills, int transfers) throws IOException {
        List<String> woven = HostFaultWeaver.flags();
        ClusterSpec spec = ClusterSpec.of(3, directory);
        spec.jvmFlags(name -> {
            List<String> flags = new ArrayList<>(woven);
            flags.add("-D" + HostFaults.CLOCK_FILE + "=" + controlFile(name));
            return flags;
        });
        try (ProcessCluster cluster = new ProcessCluster(spec)) {
            cluster.start();
            FailoverBench.Result result =
                    FailoverBench.run(
                            cluster,
                            new Plan(
                                    kills,
                                    0,
                                    transfers,
                                    COUNT_MAX,
                                    true,
                                    killed -> setClocks(cluster, killed)));
            System.out.println(result.json());
            assertEquals(List.of(), result.violations());
            assertEquals(List.of(), result.writesLost());
            assertTrue(
                    hasLogged(cluster, "wall clock is behind"),
                    "no new leader noticed that its clock is behind the timestamps");
        }
    }

    private Path controlFile(String name) {
        return directory.resolve(name + ".clock");
    }

    /**
     * Sets all clocks back by an hour before the first kill, and gives them random offsets before
     * the others. Random offsets alone may miss every leader, because the test does not choose who
     * is elected.
     */
    private void setClocks(ProcessCluster cluster, int killed) {
        for (NodeProcess node : cluster.nodes()) {
            setOffset(node, killed == 0 ? -OFF_MILLIS_MAX : randomOffset());
        }
        if (killed == 0) {
            Await.until("the leader to notice the jump", () -> hasLogged(cluster, "wall clock"));
        }
    }

    /** Returns zero, a few seconds, or up to an hour, in either direction. */
    private long randomOffset() {
        long most = random.nextInt(3) == 0 ? OFF_MILLIS_MAX : 5_000;
        return random.nextInt(4) == 0 ? 0 : random.nextLong(-most, most);
    }

    private void setOffset(NodeProcess node, long millis) {
        Path fresh = directory.resolve("fresh");
        try {
            Files.writeString(fresh, Long.toString(millis));
            // Replace the file atomically, because the member polls it.
            Files.move(fresh, controlFile(node.name()), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasLogged(ProcessCluster cluster, String text) {
        return cluster.nodes().stream().anyMatch(node -> node.output().contains(text));
    }
}
