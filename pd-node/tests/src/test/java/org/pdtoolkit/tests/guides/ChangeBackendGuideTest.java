package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ChangeBackendGuideTest {
    private static final String SECTION = "Convert a member";
    private static final String ETCDCTL = "etcdctl --endpoints 10.0.1.13:2379 ";

    @Test
    void aMemberReturnsOnH2WithItsData(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            host.await(ETCDCTL + "put key before");
            host.await("pdctl member ok-to-stop pd3");

            Guide guide = host.guide("change-backend.md");
            guide.run(SECTION, 0);
            host.write("setting", guide.blocks(SECTION, "toml").getFirst());
            host.run("cat setting >>/etc/pd-node/pd3.toml");
            String status = guide.run(SECTION, 1);
            guide.assertAllRan();

            assertTrue(status.matches("(?s).*STORAGE +file +file +h2\\b.*"), status);
            assertEquals("key\nbefore\n", host.run(ETCDCTL + "get key --consistency s"));
            assertEquals("pd1\npd2\npd3\n", host.run("ls /var/lib/pd-node"));
        }
    }
}
