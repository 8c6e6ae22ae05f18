package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies the Containerfile to a {@link ScratchSystem}, and runs three pods on it as tidb-operator
 * 1.x does. {@code OPERATOR_START_SCRIPT} may name the operator's own script, rendered for the
 * cluster {@code demo} in the namespace {@code test}.
 */
@Tag("long")
class ContainerLayoutTest {
    @TempDir private Path directory;

    @Test
    void podsFormAClusterAndRestartWithoutDiscovery() throws IOException {
        assumeTrue(
                new Shell(directory, List.of())
                        .succeeds(
                                "type wget curl; unshare --net sh -ec 'ip link add name br0 type"
                                        + " bridge; ip link add name v0 type veth'"),
                "needs wget, curl and the privilege to create bridges and veth devices");
        try (ScratchSystem system = new ScratchSystem(directory)) {
            TiupArchive.provide(system, directory);
            applyContainerfile(system);
            TiupArchive.installCommand(system, "pods");
            TiupArchive.installCommand(system, "discovery");
            TiupArchive.installStartScript(system, "start-pd", "OPERATOR_START_SCRIPT");
            system.run(
                    """
                    pods setup
                    printf '[replication]\\nmax-replicas = 5\\n' >/etc/pd/pd.toml
                    env -i /usr/bin/python3 /usr/local/bin/discovery &>/pods/discovery.log &
                    echo $! >/pods/discovery.pid
                    for n in 0 1 2; do pods start $n 10.0.2.1$n; done
                    """);
            String state = state(system);
            assertEquals("5", state.lines().findFirst().orElseThrow());

            // The real service cannot respond while the cluster has no leader.
            system.run(
                    """
                    kill $(</pods/discovery.pid)
                    for n in 0 1 2; do pods stop $n; done
                    for n in 0 1 2; do pods start $n 10.0.2.2$n; done
                    """);
            assertEquals(state, state(system));

            // The remaining member must find the others at their new addresses.
            system.run(
                    "for n in 1 2; do pods stop $n; done;"
                            + " for n in 1 2; do pods start $n 10.0.2.3$n; done");
            assertEquals(state, state(system));
        }
    }

    /** Runs the instructions that change files. The system has no network to install packages. */
    private static void applyContainerfile(ScratchSystem system) throws IOException {
        for (String line :
                Files.readAllLines(GuideHost.ROOT.resolve("pd-node/dist/Containerfile"))) {
            List<String> words = List.of(line.split(" "));
            if (line.startsWith("RUN ") && !line.contains("apt-get")) {
                system.run(line.substring("RUN ".length()));
            } else if (line.startsWith("ADD ")) {
                system.run("tar -xzf " + words.get(1) + " -C " + words.get(2));
            }
        }
    }

    /** Waits until every pod passes the operator's readiness probe, and describes the cluster. */
    private static String state(ScratchSystem system) {
        return system.run(
                """
                trap 'tail -n 20 /pods/*.log' ERR
                export PD_ADDR=http://demo-pd-0.demo-pd-peer.test.svc:2379
                for n in 0 1 2; do
                    curl -fs -o /dev/null --noproxy '*' -m 10 --retry 150 --retry-delay 1 \\
                        --retry-all-errors "${PD_ADDR/pd-0/pd-$n}/pd/api/v2/readyz"
                done
                /pd-ctl wait ready --members 3 >/dev/null 2>&1
                /pd-ctl config show replication --jq '.["max-replicas"]'
                /pd-ctl cluster --jq .id
                /pd-ctl member --jq '[.members[] | [.name, .member_id]] | sort'
                """);
    }
}
