package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a script does not continue on a cluster that it has failed to leave. */
class FailedConnectTest {
    private static final String CLUSTER = "{\"id\":1}\n";

    private final PdServer pd = PdServer.abbreviated();
    private final String down = PdServer.unusedUrl();

    @TempDir Path home;

    @BeforeEach
    void serve() throws IOException {
        pd.on("GET /pd/api/v1/cluster", 200, CLUSTER.strip()).on("GET /pd/api/v1/ping", 200, "");
        Files.writeString(home.resolve("switch"), "connect " + down + "\n");
        Files.writeString(home.resolve("read"), "cluster\n");
        assertEquals(0, script("context add here").exit());
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli script(String lines) {
        String text = lines.replace("DOWN", down).replace("UP", pd.url()) + "\n";
        return Cli.run(
                Map.of("HOME", home.toString()),
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                "-u",
                pd.url(),
                "--continue-on-error");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connect DOWN",
                "pdctl --timeout 1s connect DOWN",
                "connect",
                "connect DOWN DOWN",
                "connect DOWN --nosuch",
                "conect DOWN",
                "context use nosuch",
                "context use",
                "context here",
                "--context here",
                "-u DOWN",
                "source ~/switch",
                "connect DOWN\nconnect --help\noutput auto"
            })
    void nothingRunsOnThePreviousCluster(String line) {
        Cli cli = script("cluster\n" + line + "\ncluster\nsource ~/read\nwatch 1 cluster");

        assertEquals(9, cli.exit(), cli.err());
        assertEquals(0, cli.out().lastIndexOf(CLUSTER), cli.out());
        assertTrue(cli.err().contains("not connected: the change of cluster at "), cli.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connect UP\ncluster",
                "connect here\ncluster",
                "context use here\ncluster",
                "cluster -u UP",
                "cluster --context here"
            })
    void aScriptCanNameAClusterAgain(String lines) {
        Cli cli = script("connect DOWN\n" + lines);

        assertTrue(cli.out().endsWith(CLUSTER), cli.err());
    }

    @Test
    void anotherFailureKeepsTheCluster() {
        assertEquals(CLUSTER, script("context remove nosuch\nconfig nosuch\ncluster").out());
    }
}
