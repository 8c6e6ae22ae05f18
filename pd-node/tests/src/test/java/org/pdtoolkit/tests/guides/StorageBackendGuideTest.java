package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Follows the guide from the release archive, outside the checkout: builds the example backend,
 * passes the kit, and runs it beside {@code file} and {@code h2} through a kill -9.
 */
@Tag("long")
class StorageBackendGuideTest {
    /** The sections that a developer runs in one terminal, without a cluster. */
    private static final String[] DEVELOP = {
        "Get the API and the example",
        "Build",
        "Run the kit on a jar",
        "Install the plugin",
        "Run a member"
    };

    private static final String PLUGINS = "prefix/lib/pd-toolkit/plugins";

    /**
     * Creates a local Maven repository of links to that of this build, except for our own group.
     * Maven then downloads little, and our artifacts stay out of the user's repository.
     */
    private static final String LINK_REPOSITORY =
            """
            mkdir -p .m2/repository/org
            for entry in "$real"/* "$real"/org/*; do
                case ${entry#"$real"/} in
                    org | org/pdtoolkit | *'*') ;;
                    *) ln -s "$entry" ".m2/repository/${entry#"$real"/}" ;;
                esac
            done
            """;

    /**
     * Runs Maven with the user's settings. The build runs only a sample of the kit, because the
     * next section runs all of it.
     */
    private static final String TOOLS =
            """
            trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
            sudo() { "$@"; }
            mvn() {
                HOME='%s' MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" command mvn \\
                    --batch-mode "-Dmaven.repo.local=$PREFIX/../.m2/repository" \\
                    '-Dtest=SqliteKitTest#PRV_03*+SNP_04*' "$@"
            }
            PREFIX=$PWD/prefix
            """;

    private static final String SMALL_JVM =
            "export PD_NODE_JAVA_OPTS='-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1'\n";

    @TempDir private Path directory;

    @Test
    void theExampleBuildsPassesTheKitAndSurvivesAKill() throws IOException {
        Path archive = Packages.archive();
        try (GuideHost host = new GuideHost(directory)) {
            Guide guide = host.guide("storage-backend.md");
            Shell shell = new Shell(host.path(""), List.of());
            shell.run(
                    "mkdir unpacked; tar -xzf '" + archive + "' -C unpacked --strip-components=1");
            shell.run("unpacked/install --prefix prefix");

            develop(guide, shell);
            assertPassesTheKitEncrypted(shell);
            assertHasSourcesAndJavadoc(shell.home().resolve(".m2/repository/org/pdtoolkit"));

            shell.run("echo junk >" + PLUGINS + "/broken.jar");
            Packages.assertArchivesAreMapped(shell.run(Packages.mainClassSources("prefix/bin")));
            String launcher = "exec '" + host.path("prefix/bin/pd-node") + "' \"$@\"\n";
            host.install("pd-node", "#!/usr/bin/env bash\n" + SMALL_JVM + launcher);
            host.write("/etc/pd-node/pd2.env", "PD_NODE_STORAGE=h2\n");
            host.startCluster();
            killTheExampleAsLeader(host, guide);
            guide.assertAllRan(DEVELOP);

            host.run("systemctl kill 'pd-node@*'");
            assertEquals(
                    List.of("file", "h2", "sqlite"),
                    host.run("cut -d ' ' -f 2 /var/lib/pd-node/pd?/FORMAT").lines().toList());
            host.run("pd-node storage verify /var/lib/pd-node/pd3");
            assertTheInstallerKeepsPlugins(shell);
        }
    }

    private static void develop(Guide guide, Shell shell) {
        // Surefire sets this property to the repository of the running build.
        String repository =
                System.getProperty(
                        "localRepository", System.getProperty("user.home") + "/.m2/repository");
        boolean installedBefore = Files.exists(Path.of(repository, "org/pdtoolkit"));
        shell.run("real='" + repository + "'\n" + LINK_REPOSITORY);
        int port = Ports.free(2);
        String commands =
                Stream.of(DEVELOP)
                        .flatMap(heading -> guide.blocks(heading, "sh").stream())
                        .collect(Collectors.joining())
                        .replace(":2379", ":" + port)
                        .replace(":2380", ":" + (port + 1));
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        String output;
        try {
            output = shell.run(TOOLS.formatted(home) + SMALL_JVM + commands);
        } finally {
            shell.run("find .m2 -type l -delete");
        }

        for (String line :
                List.of(
                        "Tests run: [1-9].*Failures: 0, Errors: 0",
                        "testing sqlite by killing real processes",
                        "storage kit, sqlite: .* [1-9]\\d+ recoveries after kill -9",
                        "- power loss",
                        "sqlite passed the tests that could run: [5-9]\\d passed, 0 failed",
                        "sqlite +loaded .*/plugins/storage-sqlite",
                        "backend +sqlite")) {
            assertTrue(output.matches("(?s).*" + line + ".*"), line + " is not in:\n" + output);
        }
        assertFalse(!installedBefore && Files.exists(Path.of(repository, "org/pdtoolkit")));
    }

    /** Runs the kit as {@code storage test} does, with the decorator around the example. */
    private static void assertPassesTheKitEncrypted(Shell shell) {
        String output =
                shell.run(
                        """
                        ours=$(find prefix -name 'tink-*.jar' -o -name 'storage-encryption-*.jar')
                        jars=$(printf '%%s:' %s/*.jar $ours)%s/spi/encryption/target/test-classes
                        mkdir kit-scratch
                        "$JAVA_HOME/bin/java" -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED \\
                          -cp "prefix/lib/pd-toolkit/kit/lib/*:$jars" \\
                          org.pdtoolkit.storage.tck.KitRunner \\
                          'org.pdtoolkit.storage.encryption.EncryptedProvider$OfExample' \\
                          kit-scratch short page-bytes=1024 wal-pages=8
                        """
                                .formatted(PLUGINS, GuideHost.ROOT));
        assertTrue(
                output.matches(
                        "(?s).*sqlite passed the tests that could run: [5-9]\\d"
                                + " passed, 0 failed.*"),
                output);
    }

    private static void assertHasSourcesAndJavadoc(Path group) throws IOException {
        for (String type : List.of("api:storage/LogStore", "tck:storage/tck/StorageKit")) {
            String artifact = "storage-" + type.substring(0, 3);
            Path base = group.resolve(artifact).resolve(Packages.VERSION);
            String jar = base + "/" + artifact + "-" + Packages.VERSION;
            String file = "org/pdtoolkit/" + type.substring(4);
            try (ZipFile sources = new ZipFile(jar + "-sources.jar");
                    ZipFile javadoc = new ZipFile(jar + "-javadoc.jar")) {
                assertTrue(sources.getEntry(file + ".java").getSize() > 0);
                assertTrue(javadoc.getEntry(file + ".html").getSize() > 0);
            }
        }
    }

    /** Checks that the example serves the writes from before its conversion, kill and restart. */
    private static void killTheExampleAsLeader(GuideHost host, Guide guide) {
        try (PdEndpoints endpoints = new PdEndpoints(host.clientUrls())) {
            KvWriter writer = new KvWriter(endpoints);
            TsoClient client = new TsoClient(endpoints, 1);
            try (writer;
                    client) {
                writer.start();
                client.start();
                awaitProgress(writer, client);
                guide.run("Move a member of a cluster");
                makeTheExampleLeader(host);
                awaitProgress(writer, client);

                host.run("systemctl kill pd-node@pd3");
                awaitProgress(writer, client);
                host.run("systemctl start pd-node@pd3");
                makeTheExampleLeader(host);
                awaitProgress(writer, client);
            }
            assertEquals(List.of(), TsoHistory.violations(List.of(client.history())));
            Await.until(
                    "a read of all keys from the example",
                    () -> servesAllWrites(host, endpoints, writer));
        }
    }

    /** Returns false if the leader changed during the read, as it may on a busy machine. */
    private static boolean servesAllWrites(GuideHost host, PdEndpoints endpoints, KvWriter writer) {
        makeTheExampleLeader(host);
        try {
            assertEquals(List.of(), writer.lost());
        } catch (StatusRuntimeException | NoSuchElementException e) {
            return false;
        }
        return endpoints.leaderUrl().equals(Optional.of(host.clientUrls().get(2)));
    }

    private static void makeTheExampleLeader(GuideHost host) {
        host.await(
                "pdctl member leader transfer pd3 || true\n"
                        + "[[ $(pdctl member leader show --jq .name) == *pd3* ]]");
    }

    private static void awaitProgress(KvWriter writer, TsoClient client) {
        int before = writer.acknowledged();
        TsoClient.awaitMore(List.of(client), 50, Await.LIMIT);
        Await.until("writes", () -> writer.acknowledged() > before + 20);
    }

    private static void assertTheInstallerKeepsPlugins(Shell shell) {
        String jars = "ls " + PLUGINS + "/*.jar";
        String before = shell.run(jars);
        // This test needs no second set of class-data archives.
        shell.run("echo '#!/bin/sh' >unpacked/lib/pd-toolkit/scripts/class-data");
        for (String arguments : List.of("", "--uninstall", "")) {
            shell.run("unpacked/install --prefix prefix " + arguments);
            assertEquals(before, shell.run(jars));
        }
    }
}
