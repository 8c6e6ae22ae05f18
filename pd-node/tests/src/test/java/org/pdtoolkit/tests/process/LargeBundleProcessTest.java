package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.wire.JsonTree;

/** Collects a bundle of a cluster whose region list is large for pdctl's heap. */
@Tag("long")
class LargeBundleProcessTest {
    private static final int REGIONS = 12_000;

    @TempDir private Path directory;

    @Test
    void aCheckThatListsEveryRegionIsCutAndSaysSo() {
        Pdctl.assumePackaged();
        String file = directory.resolve("b.zip").toString();
        try (ProcessCluster cluster =
                new ProcessCluster(ClusterSpec.of(1, directory).flags(Elections.SLOW))) {
            NodeProcess stores =
                    cluster.addStores("--regions=" + REGIONS, "--region-mib=1", "--write-mib=0");
            cluster.start();
            cluster.awaitLeader();
            stores.start();
            Await.until("all regions", () -> regionCount(cluster) >= REGIONS);
            AtomicReference<String> saved = new AtomicReference<>();
            Await.until(
                    "a bundle",
                    () -> {
                        saved.set(
                                run(
                                        48,
                                        "-u",
                                        cluster.clientUrls().get(0),
                                        "debug",
                                        "bundle",
                                        file,
                                        "--no-redact",
                                        "--force"));
                        return !TransientErrors.matches(saved.get());
                    });
            assertOutput(0, "the end of /pd/api/v1/regions/check/undersized-region", saved.get());
        }

        assertOutput(
                0,
                "the bundle has only",
                run(128, "--bundle", file, "region", "check", "undersized-region", "--jq=.count"));
        assertOutput(0, "(end)", run(48, "--bundle", file, "region", "key", "FF", "-o", "table"));
        assertOutput(
                1,
                "does not fit in pdctl's memory",
                run(24, "--bundle", file, "region", "--jq=.count"));
    }

    private static long regionCount(ProcessCluster cluster) {
        URI uri = URI.create(cluster.clientUrls().get(0) + "/pd/api/v1/regions/count");
        try (InputStream in = uri.toURL().openStream()) {
            return (Long) ((Map<?, ?>) JsonTree.parse(Bytes.wrap(in.readAllBytes()))).get("count");
        } catch (IOException notBootstrapped) {
            return 0;
        }
    }

    private static String run(int heapMib, String... words) {
        return Pdctl.run(Map.of("_JAVA_OPTIONS", "-Xmx" + heapMib + "m"), List.of(words));
    }

    private static void assertOutput(int exit, String text, String output) {
        assertTrue(output.startsWith(exit + " ") && output.contains(text), output);
    }
}
