package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the TiUP guide on a machine without Java, with a stand-in for {@code tiup}. {@code
 * TIUP_RUN_SCRIPT} may name TiUP's own template, {@code embed/templates/scripts/run_pd.sh.tpl}.
 */
@Tag("long")
class TiupGuideTest {
    private static final String PUBLISH = "Publish to your mirror";
    private static final String UNPINNED = "Without your own mirror";
    private static final String MISTAKE = "After an upgrade by mistake";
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

    /** Repacks the archive as the next release. */
    private static final String NEXT_BUILD =
            """
            mkdir next; tar -xzf "$PACKAGE" -C next
            cd next
            folder=$(echo pd-toolkit-*)
            mv "$folder" pd-toolkit-0.99.0-00000000
            sed -i "s/$folder/pd-toolkit-0.99.0-00000000/" pd-server pd-ctl
            tar -c * | gzip -1 >"$PACKAGE"
            cd ..; rm -r next
            """;

    private static final String PACKAGE = "PACKAGE=$(echo $PWD/pd-toolkit-*-tiup.tar.gz)\n";

    @TempDir private Path directory;

    private Guide guide;
    private ScratchSystem system;

    private String run(String heading) {
        return system.run(PACKAGE + String.join("", guide.blocks(heading, "sh")));
    }

    @BeforeEach
    void createControlMachine() throws IOException {
        try (GuideHost host = new GuideHost(directory.resolve("host"))) {
            guide = host.guide("tiup.md");
        }
        guide.assertAllRan(PUBLISH, NEW, PATCH, UPGRADE, UNPINNED, MISTAKE, RECOVER, PLAYGROUND);
        system = new ScratchSystem(directory);
        TiupArchive.provide(system, directory);
        TiupArchive.installCommand(system, "tiup");
        TiupArchive.installStartScript(system, "run-pd", "TIUP_RUN_SCRIPT");
        TiupArchive.write(
                system,
                "/stand-ins/mirror",
                Files.readString(GuideHost.ROOT.resolve("pdctl/src/test/resources/migrate/tiup")));
        TiupArchive.write(system, "pd.toml", "announced-version = 'v8.5.3'");
        TiupArchive.write(system, "topology.yaml", "global:\n  user: tidb");
        system.run(
                PACKAGE
                        + "mkdir ctl; tar -xzf $PACKAGE -C ctl; ln -s $PWD/ctl/pd-ctl"
                        + " /usr/local/bin/pdctl");
    }

    @AfterEach
    void stop() {
        if (system != null) {
            system.close();
        }
    }

    @Test
    void aPinnedClusterKeepsPdNodeThroughUpgrades() {
        run(PUBLISH);
        system.run(PACKAGE + "pdctl tiup publish $PACKAGE -o raw | tail -n 2 >>topology.yaml");
        run(NEW);
        String state = system.run(STATE);
        assertTrue(state.contains("v8.5.3 v8.5.3 v8.5.3"), state);
        checkLauncher(system);

        system.run(PACKAGE + NEXT_BUILD);
        run(PATCH);
        system.run("rm -r /deploy/*/bin/pd-toolkit-*");
        run(UPGRADE);
        assertEquals(state, system.run(STATE));
        assertEquals(
                "/deploy/3/bin/pd-toolkit-0.99.0-00000000/runtime/bin/java",
                system.run("readlink /proc/$(</deploy/3/pid)/exe"));

        system.run("cat /deploy/*/log/pd.log >pd.log");
        String ids = run(RECOVER);
        assertTrue(ids.matches(state.lines().findFirst().orElseThrow() + "\n\\d+000"), ids);

        system.run("tiup cluster stop demo; rm -r /deploy");
        run(PLAYGROUND);
        assertEquals(
                "1",
                system.run(
                        "toolkit/pd-ctl -u 127.0.0.1:2379 config show replication --jq"
                                + " '.[\"max-replicas\"]'"));
    }

    @Test
    void aPatchedClusterSurvivesAnUpgradeByMistakeAndIsPinnedLater() {
        run(PUBLISH);
        run(UNPINNED);
        String state = system.run(STATE);
        system.run("! tiup cluster upgrade demo v8.5.4");
        run(MISTAKE);
        assertEquals(state, system.run(STATE));

        system.run(PACKAGE + "pdctl tiup publish $PACKAGE --pin demo");
        run(UPGRADE);
        assertEquals(state, system.run(STATE));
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
