package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.units.PdRelease;

/**
 * Moves three members of pd-server to pd-node and back, with simulated stores and under {@link
 * MigrationLoad}, and prints the pause of each move.
 *
 * <p>The environment variables {@code PD_SERVER} and {@code ETCDUTL} are the absolute paths of
 * those programs. {@code PD_SERVERS} may list several binaries instead, separated by colons. {@code
 * -Dmigrate.pause-ms} (45000, the lease) is the longest pause that passes. {@code
 * -Dmigrate.regions} (12) is the number of regions. As with TiKV, an idle region reports only once
 * a minute, so a move passes only if it carries the routes.
 */
@Timeout(1_800)
@Tag("real")
@Tag("long")
class MigrateGuideTest {
    private static final long PAUSE_MILLIS_MAX = Long.getLong("migrate.pause-ms", 45_000);
    private static final String ALL_ROUTED = "every key has a region with a leader";
    private static final int REGIONS = Integer.getInteger("migrate.regions", 12);

    /** Starts a member with the flags of TiUP's run_pd.sh. */
    private static final String RUN_SCRIPT =
            """
            #!/bin/bash
            cd "$GUIDE_HOST/home/deploy/$1" && . ./member || exit 1
            exec bin/pd-server --name="$1" --data-dir="$GUIDE_HOST/home/pd-data/$1" \\
                --client-urls="$client" --advertise-client-urls="$client" \\
                --peer-urls="$peer" --advertise-peer-urls="$peer" \\
                --initial-cluster="$cluster" --config=conf/pd.toml
            """;

    /** Adds what {@code tiup cluster patch --offline} does on the hosts to pdctl's stand-in. */
    private static final String TIUP =
            """
            #!/usr/bin/env bash
            set -eu
            [[ $2 == patch ]] || exec bash '%s/pdctl/src/test/resources/migrate/tiup' "$@"
            test "$3 ${*:5}" = "tidb -R pd --offline --overwrite --yes"
            for bin in "$GUIDE_HOST"/home/deploy/*/bin; do
                tar --no-same-owner -zxf "$4" -C "$bin"
            done
            """;

    /** Creates a package that runs this checkout's pd-node, a mirror, and TiUP's topology. */
    private static final String CONTROL_MACHINE =
            """
            PACKAGE=$PWD/pd-toolkit-0.5.0-tiup.tar.gz TIUP_HOME=$HOME/.tiup
            META=$TIUP_HOME/storage/cluster/clusters/tidb/meta.yaml
            install -D "$JAVA_HOME/bin/java" pd-toolkit-0.5.0-0123abcd/runtime/bin/java
            cp "$(command -v pd-node)" pd-server
            tar -czf "$PACKAGE" pd-toolkit-0.5.0-0123abcd pd-server
            tiup mirror clone ~/mirror v8.5.3
            tiup mirror set ~/mirror
            mkdir -p "${META%/*}"
            printf 'topology:\\n  pd_servers:\\n' >"$META"
            grep -ho '^client=[^ ]*' deploy/*/member | tr / : |
                awk -F: '{ print "  - host: " $4; print "    client_port: " $5 }' >>"$META"
            """;

    /** Copies the scripts, without the build that would replace the jars under test. */
    private static final String CHECKOUT =
            """
            cp -r "$ROOT/scripts" .
            echo '#!/bin/sh' >scripts/build
            for dist in pd-node/server/target/dist pdctl/target/dist; do
                mkdir -p $dist && cp -r "$ROOT/$dist/lib" $dist && echo test >$dist/stamp
            done
            """;

    private static final String CHANGES =
            """
            pdctl config set leader-schedule-limit 7
            pdctl config set location-labels zone,host
            pdctl store weight %s 2 3
            pdctl store limit %s 42
            pdctl scheduler add evict-leader-scheduler %s
            pdctl config placement-rules rule-group set app 5 true
            pdctl keyspace create shop
            pdctl member leader_priority pd1 -1
            """;

    private static final String CERTIFICATES =
            """
            pd-node certs init tls --client admin \\
                --member pd1=10.0.1.11 --member pd2=10.0.1.12 --member pd3=10.0.1.13
            pd-node certs add tls --server tikv1=10.0.1.21
            export PDCTL_TIMEOUT=30s
            CA_PATH=$PWD/tls/ca.pem CERT_PATH=$PWD/tls/admin.pem KEY_PATH=$PWD/tls/admin-key.pem
            """;

    private static final String SECURITY =
            """
            [security]
            cacert-path = "%1$s/ca.pem"
            cert-path = "%1$s/pd%2$d.pem"
            key-path = "%1$s/pd%2$d-key.pem"
            cert-allowed-cn = ["pd1", "pd2", "pd3", "admin", "tikv1"]
            """;

    /** Turns on roles in the configuration files that the rehearsal has written. */
    private static final String ROLES =
            """
            for n in 1 2 3; do
                printf '%s\\n' 'security.roles.admin = ["cert:admin"]' \\
                    'security.roles.store = ["cert:tikv1"]' \\
                    'security.roles.member = ["cert:pd1", "cert:pd2", "cert:pd3"]' \\
                    >>/etc/pd-node/pd$n.toml
            done
            """;

    /** Starts the members of an interrupted move, and stops two once they have had a leader. */
    private static final String ELECT =
            """
            . ./migrate.sh
            read -r _ _ target token <"$work/phase"
            migration_lock=9
            each start_unit "$target" "$token"
            pdctl wait ready --members 3 --wait 4m
            for n in 1 2; do on $n host_stop "$(unit_of $n "$target")"; done
            """;

    /** Adds the schedulers whose records differ between releases, and runs pdctl's tasks. */
    private static final String TASKS =
            """
            pdctl scheduler add label-scheduler
            curl -sSf "${PD_ADDR%%,*}/pd/api/v1/schedulers" \\
                -d '{"name":"scatter-range","range_name":"t1","start_key":"a","end_key":"b"}'
            pdctl config set leader-schedule-limit 7
            store=$(pdctl store --jq '[.stores[].store.id] | max')
            pdctl store weight "$store" 2 3
            pdctl store maintenance begin "$store"
            pdctl store maintenance end "$store"
            pdctl config export >settings.yaml
            pdctl config diff settings.yaml
            pdctl debug bundle bundle.zip
            pdctl doctor >doctor.out || grep -q quorum doctor.out
            """;

    /** Saves the records and responses that the tests named {@code ReleaseSamplesTest} read. */
    private static final String SAMPLES =
            """
            to=src/test/testdata/releases/$VERSION.txt
            for path in config scheduler_config/ member/; do
                etcdctl --endpoints "$PD_ADDR" get --prefix "/pd/$(pdctl cluster --jq .id)/$path"
            done | paste -d ' ' - - | cut -d / -f 4- | grep -vE '^member/.*(_path|_hash) ' |
                install -Dm 644 /dev/stdin "$ROOT/pd-node/tools/$to"
            curl -sSf "${PD_ADDR%%,*}/pd/api/v1/config/default" |
                grep -vE '"(name|data-dir|initial-cluster|job)":' >default.json
            """;

    private static final String RESPONSES =
            """
            for file in default before moved returned; do tr -d '\\n' <$file.json; echo; done |
                tr -s ' ' | install -Dm 644 /dev/stdin \\
                    "$ROOT/pdctl/src/test/testdata/releases/$VERSION.txt"
            """;

    /** Only one test moves each of {@link #pdServers}. The others need a release with keyspaces. */
    private String pdServer = System.getenv().getOrDefault("PD_SERVER", pdServers().get(0));

    private GuideHost host;

    /** Further lines of each pd-server's configuration file. */
    private String moreConfig = "";

    /** The files of the clients; empty for a plaintext cluster. */
    private Optional<TlsFiles> tls = Optional.empty();

    @BeforeEach
    void createHost(@TempDir Path directory) {
        String etcdutl = System.getenv().getOrDefault("ETCDUTL", "");
        assumeTrue(
                !pdServer.isEmpty() && !etcdutl.isEmpty(),
                "set PD_SERVER and ETCDUTL to the paths of pd-server and etcdutl");
        host = new GuideHost(directory);
        host.install("etcdutl", "#!/usr/bin/env bash\nexec '" + etcdutl + "' \"$@\"\n");
        if (REGIONS > 1_000) {
            // The JVM flags of the tests allow a heap of only 256 MiB.
            Path launcher = GuideHost.ROOT.resolve("scripts/pd-node");
            host.install("pd-node", "#!/usr/bin/env bash\nexec '" + launcher + "' \"$@\"\n");
        }
    }

    @AfterEach
    void stop() {
        if (host != null) {
            host.close();
        }
    }

    static List<String> pdServers() {
        String one = System.getenv().getOrDefault("PD_SERVER", "");
        return List.of(System.getenv().getOrDefault("PD_SERVERS", one).split(":", -1));
    }

    @ParameterizedTest
    @MethodSource("pdServers")
    void eachReleaseMovesAndReturns(String binary) {
        pdServer = binary;
        List<String> urls = startPd("pd-server@pd%d", 0);
        NodeProcess stores =
                host.startStores(
                        "--stores=4",
                        "--regions=12",
                        "--region-heartbeat=2",
                        "--pd=" + String.join(",", urls));
        host.await("pdctl scheduler show | grep balance-hot-region-scheduler");
        String version = "curl -sSf \"${PD_ADDR%%,*}/pd/api/v1/version\" | cut -sd '\"' -f 4";
        host.run("ROOT='" + GuideHost.ROOT + "' VERSION=$(" + version + ")");
        host.run(TASKS);
        boolean rewrite = Boolean.getBoolean("testdata.rewrite");
        if (rewrite) {
            host.run(SAMPLES);
        }
        String schedulers = "pdctl scheduler show --jq sort";
        host.run(schedulers + " >schedulers; pdctl migrate record before.json");
        String announced = host.run(version).strip();
        host.guide("migrate.md").run("Plan for systemd");

        String move = host.run("bash migrate.sh move");
        System.out.println(move);
        assertTrue(move.contains("pd-node can load every stored record"), move);
        if (!PdRelease.isDevelopmentBuild(announced)) {
            assertEquals(announced, host.run(version).strip());
        }
        host.run("pdctl config export >moved.yaml; pdctl config diff moved.yaml");
        host.run("pdctl config set region-schedule-limit 99");
        host.run("pdctl config set region-schedule-limit 2048; pdctl migrate record moved.json");

        System.out.println(host.run("bash migrate.sh back"));
        host.await(schedulers + " | diff schedulers -");
        // Some releases refuse every change while the stored list has an unknown scheduler.
        host.run("pdctl migrate record returned.json; pdctl config set region-schedule-limit 99");
        assertTrue(stores.isAlive(), stores::output);
        if (rewrite) {
            host.run(RESPONSES);
        }
    }

    @Test
    void movesWithSystemdAndBack() {
        List<String> urls = startPd("pd-server@pd%d", 0);
        NodeProcess stores = startStores(urls);
        Guide guide = host.guide("migrate.md");
        try (MigrationLoad load = startLoad(urls)) {
            assertTrue(guide.run("Check the cluster").contains("TiDB Dashboard"));
            guide.run("Plan for systemd");
            host.run("bash migrate.sh rehearse");
            assertRefusesToStart("systemctl start pd-node@pd1", "placeholder of a migration");
            // Other ports, so that only the placeholder can stop pd-server.
            String oldMember =
                    "timeout 60 deploy/pd1/bin/pd-server --data-dir pd-data/pd1"
                            + " --client-urls http://10.0.1.19:2379 --peer-urls"
                            + " http://10.0.1.19:2380";
            moveAndGoBack(
                    guide, load, stores, () -> assertRefusesToStart(oldMember, "member/snap"));
            assertRefusesToStart("systemctl start pd-node@pd1", "placeholder of a migration");
        }
        guide.assertAllRan("Plan for TiUP");
    }

    @Test
    void movesAndGoesBackUnderMutualTlsWithRoles() {
        host.run(CERTIFICATES);
        tls =
                Optional.of(
                        new TlsFiles(
                                host.path("tls/admin.pem"),
                                host.path("tls/admin-key.pem"),
                                Optional.of(host.path("tls/ca.pem"))));
        List<String> urls = startPd("pd-server@pd%d", 0);
        NodeProcess stores = startStores(urls);
        Guide guide = host.guide("migrate.md");
        guide.run("Check the cluster");
        guide.run("Plan for systemd");
        // The script must not depend on the environment in which it was planned.
        host.run("env -u CA_PATH -u CERT_PATH -u KEY_PATH bash migrate.sh rehearse");
        host.run(ROLES);
        host.run("pd-node certs add tls --client stranger");
        assertOnlyAllowedNamesConnect();
        try (MigrationLoad load = startLoad(urls)) {
            moveAndGoBack(guide, load, stores, this::assertOnlyAllowedNamesConnect);
        }
    }

    @Test
    void movesAnEncryptedClusterAndBack() {
        host.run("openssl rand -hex 32 >master.key");
        moreConfig =
                """
                [security.encryption]
                data-encryption-method = "aes128-ctr"
                master-key = { type = "file", path = "%s" }
                """
                        .formatted(host.path("master.key"));
        List<String> urls = startPd("pd-server@pd%d", 0);
        NodeProcess stores = startStores(urls);
        host.run("etcdctl --endpoints $PD_ADDR put /changefeed marked-secret");
        Guide guide = host.guide("migrate.md");
        guide.run("Plan for systemd");
        String search =
                "grep -rlE \"marked-secret|$(<master.key)\" /var/lib/pd-node"
                        + " migrate.sh* || test $? = 1";
        try (MigrationLoad load = startLoad(urls)) {
            moveAndGoBack(
                    guide,
                    load,
                    stores,
                    () -> {
                        host.run("grep needs-encryption /var/lib/pd-node/pd3/FORMAT");
                        assertEquals("", host.run(search));
                    });
        }
        assertEquals("", host.run(search));
        String keys = "etcdctl --endpoints $PD_ADDR get --keys-only ";
        host.run(keys + "encryption_keys | grep . && " + keys + "/changefeed | grep .");
    }

    private void assertOnlyAllowedNamesConnect() {
        String curl = "curl -sSf --cacert tls/ca.pem https://10.0.1.12:2379/pd/api/v1/members";
        String as = curl + " --cert tls/%1$s.pem --key tls/%1$s-key.pem";
        host.await(as.formatted("admin"));
        assertNotEquals(0, host.attempt(as.formatted("stranger")).exitCode());
        assertNotEquals(0, host.attempt(curl).exitCode());
    }

    @Test
    void movesWithTiupAndBackAfterInterruptions() {
        List<String> urls = startPd("pd-2%d79", 100);
        NodeProcess stores = startStores(urls);
        host.install("tiup", TIUP.formatted(GuideHost.ROOT));
        host.run(CONTROL_MACHINE);
        Guide guide = host.guide("migrate.md");
        guide.run("Plan for TiUP");
        try (MigrationLoad load = startLoad(urls)) {
            // Copying pd3's new data fails, after the followers have stopped.
            host.install(
                    "tar",
                    "#!/usr/bin/env bash\n[[ $* != *build/2* ]] && PATH=${PATH#*:} exec"
                            + " tar \"$@\"\n");
            GuideHost.Result failed = host.attempt("bash migrate.sh move");
            assertEquals(1, failed.exitCode(), failed.output());
            assertTrue(
                    failed.output().contains("pd-server serves the cluster again"),
                    failed.output());
            host.run("rm \"$GUIDE_HOST/bin/tar\"");
            moveAndGoBack(guide, load, stores, () -> host.run("grep 'pd: v0.5.0' \"$META\""));
            assertFalse(host.run("cat \"$META\"").contains("v0.5.0"));
        }
        guide.assertAllRan("Check the cluster", "Plan for systemd");
    }

    @Test
    void discardsNewMembersOnlyIfTheirDataShowsNoLeader() {
        startStores(startPd("pd-server@pd%d", 0));
        host.guide("migrate.md").run("Plan for systemd");
        host.run("export MIGRATE_SSH=failing-ssh");
        for (String command : List.of("move", "back")) {
            // Only the first new member starts, so it never wins an election.
            failStarts(true);
            assertEquals(1, host.attempt("bash migrate.sh " + command).exitCode());
            failStarts(false);
            String output = host.run("bash migrate.sh discard");
            assertTrue(output.contains("serves the cluster again"), output);

            // All new members start and elect a leader, unnoticed by the script. Two then stop.
            failStarts(true);
            assertEquals(1, host.attempt("bash migrate.sh " + command).exitCode());
            failStarts(false);
            host.write("elect.sh", ELECT);
            host.run("bash elect.sh");
            GuideHost.Result refused = host.attempt("bash migrate.sh discard");
            assertEquals(1, refused.exitCode(), refused.output());
            assertTrue(refused.output().contains("entries from the leader"), refused.output());
            host.run("bash migrate.sh " + command);
        }
    }

    /** Decides whether the connections that would start pd2 and pd3 fail. */
    private void failStarts(boolean fail) {
        String filter = "[[ ${2##*$'\\n'} != *migrate:\\ pd[23]:*host_activate* ]] || exit 255\n";
        host.install(
                "failing-ssh",
                "#!/usr/bin/env bash\n" + (fail ? filter : "") + "exec ssh \"$@\"\n");
    }

    @Test
    void thePlaygroundShowsAMove() {
        host.run("ROOT='" + GuideHost.ROOT + "'\n" + CHECKOUT);
        String playground = "scripts/playground --dir play";
        try {
            String output =
                    host.run(
                            playground
                                    + " --detach --base-port "
                                    + Ports.free(22)
                                    + " --from-pd '"
                                    + pdServer
                                    + "'");
            assertTrue(output.contains("pd-node serves the cluster"), output);
            host.run(playground + " --status");
        } finally {
            host.run(playground + " --stop");
        }
    }

    private void moveAndGoBack(
            Guide guide, MigrationLoad load, NodeProcess stores, Runnable between) {
        load.awaitProgress();
        long start = System.nanoTime();
        System.out.println(guide.run("Move"));
        assertServing("pd-node", load);
        between.run();
        assertTrue(host.run("bash migrate.sh move").contains("nothing more to do"));
        // The way back must carry what changed on pd-node.
        // No region is split until the stores have reported, which takes a minute.
        host.run("pdctl config set keyspace.wait-region-split false");
        host.run("pdctl config set region-schedule-limit 99; pdctl keyspace create later");
        host.run("pdctl config set keyspace.wait-region-split true");
        moveLeaderOffPd1();
        long turn = System.nanoTime();
        System.out.println(guide.run("Go back"));
        assertServing("pd-server", load);
        long end = System.nanoTime();
        assertEquals(
                "99",
                host.run("pdctl config show --jq '.schedule[\"region-schedule-limit\"]'").strip());

        System.out.println(load.finish());
        assertTrue(stores.isAlive(), stores::output);
        assertPause("to pd-node", load, start, turn);
        assertPause("to pd-server", load, turn, end);
    }

    private static void assertPause(
            String move, MigrationLoad load, long fromNanos, long untilNanos) {
        long timestamps = load.timestampPauseMillis(fromNanos, untilNanos);
        long writes = load.writePauseMillis(fromNanos, untilNanos);
        long routes = load.routePauseMillis(fromNanos, untilNanos);
        String text =
                String.format(
                        Locale.ROOT,
                        "pause of the move %s with %d regions: timestamps %d ms, writes %d ms,"
                                + " routes %d ms (target 10000 ms; load average %.1f)",
                        move,
                        REGIONS,
                        timestamps,
                        writes,
                        routes,
                        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        System.out.println(text);
        assertTrue(Math.max(routes, Math.max(timestamps, writes)) <= PAUSE_MILLIS_MAX, text);
    }

    private void assertServing(String program, MigrationLoad load) {
        load.awaitProgress();
        assertTrue(host.await("pdctl migrate leader").startsWith(program + " "));
        assertTrue(host.run("pdctl migrate check").contains(ALL_ROUTED));
        host.await(
                "test $(pdctl store --jq '[.stores[] | select(.store.state_name =="
                        + " \"Up\")] | length') = 4");
    }

    private void assertRefusesToStart(String command, String reason) {
        GuideHost.Result result = host.attempt(command);
        assertNotEquals(0, result.exitCode(), result.output());
        assertNotEquals(124, result.exitCode(), result.output());
        assertTrue(result.output().contains(reason), result.output());
    }

    /**
     * Starts pd1 to pd3 in TiUP's layout, and returns their client URLs.
     *
     * @param unit the format of a unit's name, with a digit for the member
     * @param portStep the distance between the members' ports; TiUP names units by port
     */
    private List<String> startPd(String unit, int portStep) {
        host.install("run_pd", RUN_SCRIPT);
        host.run("cp -r \"$GUIDE_UNITS\" units; GUIDE_UNITS=$PWD/units");
        String prefix = host.local((tls.isPresent() ? "https" : "http") + "://10.0.1.1");
        List<String> urls =
                IntStream.range(0, 3)
                        .mapToObj(i -> prefix + (i + 1) + ":" + (2379 + i * portStep))
                        .toList();
        String cluster = "pd1=%1$s1:2380,pd2=%1$s2:2380,pd3=%1$s3:2380".formatted(prefix);
        StringBuilder start = new StringBuilder("PD_ADDR=" + String.join(",", urls) + "\n");
        for (int n = 1; n <= 3; n++) {
            String name = portStep == 0 ? unit.formatted(n) : unit.formatted(n + 2);
            host.write(
                    "units/" + name.replaceFirst("@.*", "@") + ".service",
                    "ExecStart=run_pd " + (portStep == 0 ? "%i" : "pd" + n) + "\n");
            String security = tls.isPresent() ? SECURITY.formatted(host.path("tls"), n) : "";
            host.write(
                    "deploy/pd" + n + "/conf/pd.toml",
                    "[log]\nlevel = \"warn\"\n" + security + moreConfig);
            host.write(
                    "deploy/pd" + n + "/member",
                    "client=%s peer=%s%d:2380 cluster=%s\n"
                            .formatted(urls.get(n - 1), prefix, n, cluster));
            start.append("install -D '" + pdServer + "' deploy/pd" + n + "/bin/pd-server\n");
            start.append("systemctl start " + name + "\n");
        }
        host.run(start.toString());
        host.await("pdctl wait ready --members 3");
        moveLeaderOffPd1();
        return urls;
    }

    /** Otherwise pd1's low priority would change the leader a minute later, during a move. */
    private void moveLeaderOffPd1() {
        host.await(
                "[[ $(pdctl migrate leader -o raw) == *' 'pd[23]' '* ]]"
                        + " || { pdctl member leader transfer pd2; false; }");
    }

    private MigrationLoad startLoad(List<String> urls) {
        host.await("pdctl migrate check | grep -F '" + ALL_ROUTED + "'");
        host.await(
                "pdctl region -o raw | grep -o '\"start_key\": *\"[0-9A-F]*' | cut -d'\"' -f4"
                        + " | sort >keys; test $(wc -l <keys) -ge "
                        + REGIONS);
        return new MigrationLoad(urls, tls, host.run("cat keys").lines().toList());
    }

    private NodeProcess startStores(List<String> urls) {
        List<String> flags =
                new ArrayList<>(
                        List.of("--stores=4", "--regions=" + REGIONS, "--region-heartbeat=60"));
        flags.add("--pd=" + String.join(",", urls));
        if (tls.isPresent()) {
            flags.add("--cacert=" + tls.get().authority().orElseThrow());
            flags.add("--cert=" + host.path("tls/tikv1.pem"));
            flags.add("--key=" + host.path("tls/tikv1-key.pem"));
        }
        NodeProcess stores = host.startStores(flags.toArray(String[]::new));
        // The ids start at 1001 if the leader has changed.
        String ids = host.await("pdctl store --jq '.stores[].store.id' | sort -n | tail -n 3");
        CHANGES.formatted(ids.lines().toArray()).lines().forEach(host::await);
        return stores;
    }
}
