package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.tests.burst.BurstClient;
import org.pdtoolkit.tests.burst.CallMix;
import org.pdtoolkit.tests.burst.ProtocolViolation;

/** Sends bursts to each member in turn. An invalid frame is a violation even during a fault. */
final class BurstLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final SoakCluster cluster;
    private final Violations violations;
    private final BurstClient client;
    private long seed;

    BurstLoad(SoakCluster cluster, long seed, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        this.seed = seed * 1_000_000;
        client =
                new BurstClient(
                        new CallMix(cluster.channel(), cluster.header(), List.of()), PATIENCE);
    }

    void step() throws IOException {
        List<String> urls = cluster.local().clientUrls();
        String url = urls.get((int) (++seed % urls.size()));
        Optional<String> leader =
                Optional.of(cluster.local().clientUrl(cluster.leader()))
                        .filter(other -> !other.equals(url));
        try {
            client.run(
                    new BurstClient.Target(
                            URI.create(url), cluster.tlsOf(SoakSecurity.ADMIN), leader),
                    seed,
                    1);
        } catch (ProtocolViolation e) {
            violations.add(e.getMessage());
        }
    }

    BurstClient client() {
        return client;
    }

    @Override
    public void close() {
        client.close();
    }
}
