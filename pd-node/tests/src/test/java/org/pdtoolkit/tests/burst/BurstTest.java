package org.pdtoolkit.tests.burst;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.bench.RegionLoader;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Sends bursts to a leader, through a follower and through a proxy. {@code -Dburst.seed=N} sets the
 * first seed, and {@code -Dburst.seeds=N} the number of seeds for the leader.
 */
class BurstTest {
    private static final long FIRST_SEED = Long.getLong("burst.seed", 1);
    private static final int SEEDS = Integer.getInteger("burst.seeds", 12);
    private static final int BURSTS = 3;
    private static final int REGIONS = 400;

    @TempDir Path directory;

    /** Three seeds are the fewest that reach the leader, the follower and the proxy. */
    @Test
    void aFewBurstsGetTheirResponsesInValidFrames() throws Exception {
        run(false, FIRST_SEED, 3, List.of());
    }

    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void everyCallGetsItsResponseInValidFrames(boolean secure) throws Exception {
        run(secure, FIRST_SEED + (secure ? SEEDS : 0), SEEDS, List.of());
    }

    @Tag("long")
    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("search")
    void moreSeeds(boolean secure) throws Exception {
        Seeds seeds = Seeds.ofLongRun(FIRST_SEED + 1_000, 20 * SEEDS);
        run(secure, seeds.first(), seeds.count(), List.of());
    }

    @Tag("long")
    @Test
    void withoutTheFastPaths() throws Exception {
        run(false, FIRST_SEED, SEEDS, List.of("--tso-fast-path=false", "--unary-fast-path=false"));
    }

    private void run(boolean secure, long first, int seeds, List<String> flags) throws Exception {
        Optional<TlsFiles> tls =
                secure
                        ? Optional.of(Certificates.issue().files(directory, true))
                        : Optional.empty();
        ClusterSpec spec =
                ClusterSpec.of(2, directory)
                        .flags(Elections.SLOW)
                        .flags(flags)
                        .jvmFlags(name -> List.of("-Xmx512m"));
        try (ProcessCluster cluster = new ProcessCluster(spec, tls)) {
            PdEndpoints endpoints = cluster.endpoints();
            NodeProcess proxy =
                    cluster.addProxy(
                            "proxy",
                            "--proxy=on",
                            "--proxy-dial-timeout=30s",
                            "--endpoints=" + cluster.clientUrl("pd1"));
            String proxyUrl = cluster.clientUrl("proxy");
            cluster.start();
            String leader = endpoints.awaitServingLeader();
            String follower = cluster.followerUrl();
            proxy.start();
            try (BurstClient client =
                    new BurstClient(mix(endpoints.channel(leader)), Await.LIMIT)) {
                endpoints.awaitMembers(follower);
                endpoints.awaitMembers(proxyUrl);
                for (int i = 0; i < seeds; i++) {
                    client.run(target(leader, tls, Optional.empty()), first + i, BURSTS);
                    if (i % 3 > 0) {
                        String url = i % 3 == 1 ? follower : proxyUrl;
                        client.run(target(url, tls, Optional.of(leader)), first + i, 1);
                    }
                }
                assertTrue(client.frames() > client.calls(), "frames were checked");
                System.out.println(client.calls() + " calls, " + client.frames() + " frames");
            }
            assertEquals(leader, endpoints.awaitServingLeader());
            for (NodeProcess node : List.of(cluster.node("pd1"), cluster.node("pd2"), proxy)) {
                String log = node.output();
                assertFalse(log.contains("internal error") || log.contains("\tat "), log);
            }
        }
    }

    private static BurstClient.Target target(
            String url, Optional<TlsFiles> tls, Optional<String> leader) {
        return new BurstClient.Target(URI.create(url), tls, leader);
    }

    private static CallMix mix(Channel leader) throws Exception {
        RegionLoader loader = RegionLoader.fill(leader, REGIONS);
        return new CallMix(
                leader,
                loader.header(),
                IntStream.range(0, REGIONS).mapToObj(loader::heartbeat).toList());
    }
}
