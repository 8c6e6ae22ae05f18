package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the TiUP guide on a machine without Java, with a stand-in for {@code tiup}. {@code
 * TIUP_RUN_SCRIPT} may name TiUP's own template, {@code embed/templates/scripts/run_pd.sh.tpl}.
 */
@Tag("long")
class TiupGuideTest {
    private static final String NEW = "Deploy a new cluster";
    private static final String PATCH = "Upgrade pd-toolkit";
    private static final String UPGRADE = "Upgrade TiDB";
    private static final String RECOVER = "Find the ids for pd-recover";
    private static final String PLAYGROUND = "Playground";

    private static final String STATE =
            """
            /deploy/1/bin/pd-ctl wait ready --members 3 >/dev/null 2>&1
            /deploy/1/bin/pd-ctl cluster --jq .id
            /deploy/1/bin/pd-ctl member --jq '[.members[].binary_version] | join(" ")'
            """;

    /** Repacks the archive as another build. */
    private static final String NEXT_BUILD =
            """
            mkdir next; tar -xzf pd-toolkit-*-tiup.tar.gz -C next
            cd next
            folder=$(echo pd-toolkit-*)
            mv "$folder" pd-toolkit-next
            sed -i "s/$folder/pd-toolkit-next/" pd-server pd-ctl
            tar -c * | gzip -1 >../next.tar.gz
            cd ..; rm -r next; mv next.tar.gz pd-toolkit-*-tiup.tar.gz
            """;

    @TempDir private Path directory;

    private Guide guide;

    private String commands(String heading) {
        return String.join("", guide.blocks(heading, "sh"));
    }

    @Test
    void aClusterIsDeployedPatchedAndUpgraded() throws IOException {
        try (GuideHost host = new GuideHost(directory.resolve("host"))) {
            guide = host.guide("tiup.md");
        }
        guide.assertAllRan(NEW, PATCH, UPGRADE, RECOVER, PLAYGROUND);
        try (ScratchSystem system = new ScratchSystem(directory)) {
            TiupArchive.provide(system, directory);
            TiupArchive.installCommand(system, "tiup");
            TiupArchive.installStartScript(system, "run-pd", "TIUP_RUN_SCRIPT");
            TiupArchive.write(system, "pd.toml", "announced-version = 'v8.5.3'");

            system.run(commands(NEW));
            String state = system.run(STATE);
            assertTrue(state.contains("v8.5.3 v8.5.3 v8.5.3"), state);
            checkLauncher(system);

            system.run(NEXT_BUILD + commands(PATCH));
            assertEquals(state, system.run(STATE));
            assertEquals(
                    "/deploy/3/bin/pd-toolkit-next/runtime/bin/java",
                    system.run("readlink /proc/$(</deploy/3/pid)/exe"));

            system.run("rm -r /deploy/*/bin/pd-toolkit-[0-9]*\n" + commands(UPGRADE));
            assertEquals(state, system.run(STATE));

            String ids = system.run("cat /deploy/*/log/pd.log >pd.log\n" + commands(RECOVER));
            assertTrue(ids.matches(state.lines().findFirst().orElseThrow() + "\n\\d+000"), ids);

            system.run("tiup cluster stop demo; rm -r /deploy\n" + commands(PLAYGROUND));
            assertEquals(
                    "1",
                    system.run(
                            "toolkit/pd-ctl -u 127.0.0.1:2379 config show replication --jq"
                                    + " '.[\"max-replicas\"]'"));
        }
    }

    private static void checkLauncher(ScratchSystem system) {
        system.run("/deploy/1/bin/pd-server --help | grep config-check");
        assertEquals(
                "config check successful",
                system.run(
                        "JAVA_HOME=/java-8 /deploy/1/bin/pd-server --config-check"
                                + " --config=/deploy/1/conf/pd.toml"));
        String refused = system.run("! PD_SERVICE_MODE=api /deploy/1/bin/pd-server --version");
        assertTrue(refused.contains("microservice mode"), refused);
        Packages.assertArchivesAreMapped(
                system.run(
                        "mkdir links; ln -s /deploy/1/bin/pd-server links/pd-node; ln -s"
                                + " /deploy/1/bin/pd-ctl links/pdctl\n"
                                + Packages.mainClassSources("links")));
    }
}
