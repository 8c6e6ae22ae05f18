package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A control machine with the stand-in for {@code tiup}, a cloned mirror and the cluster "tidb". */
final class TiupHome {
    /** The layout of TiUP 1.16.5. */
    static final String META =
            """
            user: tidb
            tidb_version: v8.5.3
            topology:
                global:
                    user: tidb
                server_configs:
                    tidb: {}
                    pd:
                        announced-version: v8.5.3
                tikv_servers:
                    - host: 10.0.1.21
                      source: tikv-fork
                pd_servers:
                    - host: 10.0.1.11
                      client_port: 2379
                monitoring_servers: []
            """;

    private static final String PACK =
            """
            rm -rf pack; folder=pack/pd-toolkit-%s-0123abcd; mkdir -p $folder/runtime/bin
            echo %s >$folder/long-name-$(printf %%0100d 0)
            printf '\\177ELF%%014d\\%s\\0' 0 >$folder/runtime/bin/java
            touch pack/pd-server; tar -czf %s -C pack --sort=name ${folder#*/} pd-server
            """;

    private final Path directory;
    private final Map<String, String> environment;

    TiupHome(Path directory) throws IOException {
        Process tar = new ProcessBuilder("sh", "-c", "tar --version | grep -q GNU").start();
        assumeTrue(
                tar.onExit().join().exitValue() == 0,
                "needs Linux with GNU's tools, as TiUP's hosts have");
        this.directory = directory;
        environment =
                Map.of(
                        "PATH",
                        directory + "/bin:" + System.getenv("PATH"),
                        "HOME",
                        directory.toString());
        shell(
                "install -D '"
                        + Path.of("src/test/resources/migrate/tiup").toAbsolutePath()
                        + "' bin/tiup\n"
                        + "tiup mirror clone ~/mirror v8.5.3; tiup mirror set ~/mirror\n"
                        + "mkdir -p .tiup/storage/cluster/clusters/tidb/{patch,config-cache}");
        Files.writeString(file("meta.yaml"), META);
    }

    /** Returns a file of the cluster. */
    Path file(String name) {
        return directory.resolve(".tiup/storage/cluster/clusters/tidb").resolve(name);
    }

    /** Builds a package whose content differs by its name, and returns its path. */
    String pack(String name, String version, String architecture) throws IOException {
        shell(PACK.formatted(version, name, architecture.equals("amd64") ? "076" : "267", name));
        return directory.resolve(name).toString();
    }

    void shell(String script) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-ec", script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        builder.environment().remove("TIUP_HOME");
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.onExit().join().exitValue(), script + "\n" + output);
    }

    /** Runs pdctl, and asserts its exit code and a part of its output. */
    void expect(int exit, String text, String... words) {
        Cli cli = run(words);
        String output = cli.out() + cli.err();
        assertEquals(exit, cli.exit(), output);
        assertTrue(output.contains(text), output);
    }

    Cli run(String... words) {
        return Cli.run(environment, InputStream.nullInputStream(), words);
    }
}
