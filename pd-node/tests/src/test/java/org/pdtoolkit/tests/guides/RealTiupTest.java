package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs TiUP itself against containers with the real systemd and sshd, in a private network.
 *
 * <p>The environment variables {@code TIUP}, {@code TIUP_CLUSTER}, {@code PD_SERVER} and {@code
 * ETCDUTL} are the absolute paths of tiup, tiup-cluster, pd-server and etcdutl. With {@code
 * TIKV_SERVER} and {@code TIDB_SERVER}, the clusters also have one TiKV and one TiDB, under load.
 * The test needs root, sshd, sudo and mysql.
 */
@Tag("long")
@Timeout(7_200)
@Tag("real")
class RealTiupTest {
    private static final List<String> PROGRAMS =
            List.of("TIUP", "TIUP_CLUSTER", "PD_SERVER", "ETCDUTL");

    private static final String SESSION =
            """
            export PATH=$HOME/bin:$PATH TIUP_HOME=$HOME/.tiup PDCTL_TIMEOUT=30s MIGRATE_WAIT=5m
            export PD_ADDR=10.0.3.11:2379,10.0.3.12:2379,10.0.3.13:2379
            unset "${!TIUP_M@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
            PACKAGE=$HOME/package.tar.gz
            SSH="ssh -F none -o UserKnownHostsFile=$HOME/known -o StrictHostKeyChecking=accept-new"
            on() { $SSH -q -i key "root@10.0.3.$1" "${@:2}"; }
            cluster() { tiup cluster "$@" --yes --wait-timeout 900 --ssh-timeout 60; }
            sql() { mysql --no-defaults -h 10.0.3.14 -P 4000 -u root -BN test -e "$1"; }
            """;

    /** TiUP has its own mirror before it first runs. Both versions have the same programs. */
    private static final String MIRROR =
            """
            mkdir -p .tiup/bin
            echo "mirror = \\"$HOME/mirror\\"" >.tiup/tiup.toml
            tiup mirror init mirror
            tiup mirror set "$HOME/mirror"
            tiup mirror genkey
            tiup mirror grant admin --name admin
            publish() {
                ln -s "$3" "$2"
                tar -ch "$2" | gzip -1 >part.tar.gz
                for v in "${@:4}"; do tiup mirror publish "$1" "$v" part.tar.gz "$2"; done
            }
            publish cluster tiup-cluster "$TIUP_CLUSTER" v1.16.5
            publish pd pd-server "$PD_SERVER" v8.5.3 v8.5.4 v8.5.5
            cat >topology.yaml <<END
            global: {user: tidb, deploy_dir: /deploy, data_dir: /data}
            server_configs:
              pd: {replication.max-replicas: 1}
              tikv:
                storage.reserve-space: 0
                storage.reserve-raft-space: 0
                storage.block-cache.capacity: 128MiB
                rocksdb.max-open-files: 256
                raftdb.max-open-files: 256
              tidb: {performance.force-init-stats: false}
            pd_servers:
            $(printf '  - {host: 10.0.3.%s, ignore_exporter: true}\\n' 11 12 13)
            END
            [[ -n ${TIDB_SERVER:-} ]] || exit 0
            publish tikv tikv-server "$TIKV_SERVER" v8.5.3 v8.5.4 v8.5.5
            publish tidb tidb-server "$TIDB_SERVER" v8.5.3 v8.5.4 v8.5.5
            printf '%s_servers: [{host: 10.0.3.14, ignore_exporter: true}]\\n' tikv tidb \\
                >>topology.yaml
            """;

    private static final String DEPLOY =
            """
            cluster deploy demo v8.5.3 topology.yaml -u root -i key
            cluster start demo
            pdctl wait ready --members 3 --wait 5m
            """;

    /** Counts up, and logs the time of each acknowledged commit. */
    private static final String LOAD =
            """
            sql 'create table counter (id int primary key, k int)'
            sql 'insert into counter values (1, 0)'
            : >commits
            while sleep 0.2; do
                ! sql 'update counter set k = k + 1' || date +%s%3N >>commits
            done </dev/null &>load.log &
            """;

    /** Waits for new commits, and checks that none was lost. Prints the longest recent stall. */
    private static final String CHECK_LOAD =
            """
            wanted=$(($(wc -l <commits) + 5))
            until (($(wc -l <commits) >= wanted)); do ((SECONDS < 600)); sleep 1; done
            test "$(sql 'select k from counter')" -ge "$wanted"
            awk 'at && $1 - at > gap { gap = $1 - at } { at = $1 } END { print gap, "ms stall" }' \\
                <(tail -n "+$(cat checked 2>/dev/null || echo 1)" commits)
            echo "$wanted" >checked
            """;

    private static final String SYSTEMD_UNITS =
            """
            for n in 11 12 13; do
                on $n 'tar -xzf - --strip-components=1 --keep-directory-symlink -C /usr' <"$ARCHIVE"
                on $n 'systemd-sysusers && systemctl daemon-reload'
            done
            # Before a store has joined, only a change makes pd-server store its settings.
            pdctl config set leader-schedule-limit 7
            pdctl migrate plan --unit pd-2379.service >migrate.sh
            """;

    private static final String MIGRATE =
            "MIGRATE_SSH=\"$SSH -l tidb -i $TIUP_HOME/storage/cluster/clusters/demo/ssh/id_rsa\""
                    + " bash migrate.sh ";

    private final boolean withSql = System.getenv("TIDB_SERVER") != null;
    private Process hosts;
    private Shell control;

    @BeforeEach
    void bootHosts(@TempDir Path directory) throws IOException {
        assumeTrue(
                System.getenv().keySet().containsAll(PROGRAMS),
                "set " + String.join(", ", PROGRAMS));
        new Shell(directory, List.of())
                .run(
                        """
                        cp "$('%1$s/pd-node/dist/tiup' '%2$s' '%3$s')" package.tar.gz
                        mkdir bin
                        ln -s "$TIUP" bin/tiup
                        ln -s "$ETCDUTL" bin/etcdutl
                        ln -s '%1$s'/scripts/{pdctl,pd-node} bin
                        """
                                .formatted(
                                        GuideHost.ROOT,
                                        Packages.archive(),
                                        Packages.archive().resolveSibling("tiup")));
        Path script =
                Path.of("src/test/resources/org/pdtoolkit/tests/guides/deploy/hosts")
                        .toAbsolutePath();
        hosts =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--net",
                                "--pid",
                                "--fork",
                                "--mount-proc",
                                "--kill-child",
                                "bash",
                                script.toString(),
                                directory.toString())
                        .redirectErrorStream(true)
                        .start();
        BufferedReader output = hosts.inputReader();
        assertEquals("booted", output.readLine());
        String init = Long.toString(hosts.children().findFirst().orElseThrow().pid());
        control =
                new Shell(
                        directory,
                        List.of(
                                "nsenter",
                                "--target",
                                init,
                                "--mount",
                                "--net",
                                "--pid",
                                "--wd=" + directory));
        // Shell hides the variables whose names start with PD_.
        run("PD_SERVER='" + System.getenv("PD_SERVER") + "'\n" + MIRROR);
    }

    @AfterEach
    void stopHosts() throws IOException {
        if (hosts != null) {
            hosts.getOutputStream().close();
            hosts.onExit().join();
        }
    }

    private String run(String script) {
        return control.run(SESSION + script);
    }

    private void deploy() {
        run(DEPLOY);
        if (withSql) {
            run(LOAD);
        }
    }

    /** Runs a step, and checks which program then runs on each of the first hosts. */
    private String step(String script, String program, int members) {
        String output = run(script);
        run("pdctl wait ready --wait 5m --members " + members);
        for (int host = 11; host < 11 + members; host++) {
            String running = run("on " + host + " ss -Hltnp sport = 2379");
            assertTrue(
                    running.contains(program.equals("pd-node") ? "java" : program),
                    script + "\n" + running);
        }
        System.out.println(
                script + ": " + program + " serves; " + (withSql ? run(CHECK_LOAD) : "no SQL"));
        output.lines().filter(line -> line.contains(" ms")).forEach(System.out::println);
        return output;
    }

    @Test
    void aClusterFromTheMirrorKeepsPdNodeWhenItIsScaledOutAndUpgraded() {
        run("pdctl tiup publish $PACKAGE -o raw | tail -n 2 >>topology.yaml");
        deploy();
        step("true", "pd-node", 3);
        run("echo 'pd_servers: [{host: 10.0.3.14, ignore_exporter: true}]' >more.yaml");
        step("cluster scale-out demo more.yaml -u root -i key", "pd-node", 4);
        step("cluster upgrade demo v8.5.4", "pd-node", 4);
    }

    @Test
    void aMigratedClusterIsUpgradedAndGoesBack() {
        deploy();
        run("pdctl migrate plan --tiup demo --package $PACKAGE >migrate.sh");
        String rehearsal = run(MIGRATE + "rehearse");
        assertTrue(rehearsal.contains("would install pd-server"), rehearsal);

        run("pdctl tiup publish $PACKAGE");
        run(
                "tiup cluster show-config demo | sed 's/^\\("
                        + " *\\)replication.max-replicas.*/&\\n\\1announced-version: v8.5.3/'"
                        + " >edited.yaml");
        run(
                "cluster edit-config demo --topology-file edited.yaml; cluster reload demo -R pd"
                        + " --skip-restart");
        String move = step(MIGRATE + "move", "pd-node", 3);
        assertTrue(move.contains("announced-version is set, which"), move);
        assertTrue(move.contains("pd is pinned"), move);
        step("cluster upgrade demo v8.5.4", "pd-node", 3);
        step(MIGRATE + "back", "pd-server", 3);
        step("cluster upgrade demo v8.5.5", "pd-server", 3);
    }

    /** The unit's sandbox has its own mount of the data directory, which a standby must keep. */
    @Test
    void standbysWorkInTheSandboxOfTheSystemdUnit() {
        deploy();
        run("ARCHIVE='" + Packages.archive() + "'\n" + SYSTEMD_UNITS);
        step(MIGRATE + "move", "pd-node", 3);
        step(MIGRATE + "back", "pd-server", 3);
    }
}
