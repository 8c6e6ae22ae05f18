package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.fence.PromiseFile;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.server.observe.LogFileException;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tools.certs.CertsCommand;
import org.pdtoolkit.tools.simulator.StoresCommand;
import org.pdtoolkit.tools.storage.Tool;

/**
 * Takes permissions away from each file that the node and its tools use, and checks the message.
 *
 * <p>Root is exempt from permissions, so the cases run in a second JVM, which root starts without
 * that exemption.
 */
@Tag("slow")
class SetUpMistakesTest {
    private static final String NONE = "---------";
    private static final String READ_ONLY = "r-x------";

    @Test
    void noMistakeReadsAsAFailedDisk(@TempDir Path folder) throws Exception {
        List<String> command = new ArrayList<>();
        if (Files.getAttribute(folder, "unix:uid").equals(0)) {
            String exemptions = "-dac_override,-dac_read_search";
            command.addAll(
                    List.of("setpriv", "--bounding-set=" + exemptions, "--inh-caps=" + exemptions));
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
        command.add("-Dtest.ports=" + Integer.getInteger("test.ports", 0));
        command.add("-Dtest.fork=" + Integer.getInteger("test.fork", 1));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(SetUpMistakesTest.class.getName(), folder.toString()));
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(4, TimeUnit.MINUTES), "timed out");
            assertEquals(0, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] args) {
        int code = 1;
        try {
            Path folder = Path.of(args[0]);
            for (String backend : List.of("file", "h2")) {
                dataDirectory(folder.resolve(backend).resolve("data"), backend);
                notDirectories(folder.resolve(backend), backend);
                volumes(folder.resolve(backend), backend);
            }
            history(folder.resolve("file/data"));
            toolFiles(folder, folder.resolve("file/data"));
            nodeFiles(folder);
            certificates(folder.resolve("tls"));
            code = 0;
        } catch (Throwable e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }

    /** A node serves without its history, and loses none of it if the mode is corrected. */
    private static void history(Path data) throws IOException {
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            Await.until("a recorded start", () -> !HistoryDataTest.starts(node).isEmpty());
        }
        Path history = data.resolve("history");
        Files.setPosixFilePermissions(history, PosixFilePermissions.fromString(NONE));
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            assertEquals(List.of(), HistoryDataTest.starts(node));
            Files.setPosixFilePermissions(history, PosixFilePermissions.fromString("rwx------"));
            Await.until("a recorded start", () -> !HistoryDataTest.starts(node).isEmpty());
            assertTrue(HistoryDataTest.starts(node).size() >= 2);
        }
    }

    private static void dataDirectory(Path data, String backend) throws IOException {
        try (EmbeddedCluster node = EmbeddedCluster.single(data, "--storage=" + backend)) {
            node.get("/pd/api/v1/leader");
        }
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            storage.regions().write(List.of(new RegionStore.Write(1, Bytes.wrap(new byte[8]))));
        }
        Files.writeString(data.resolve("repair.state"), "");
        denied(data.resolve("repair.state"), NONE, () -> start(data, backend), () -> repair(data));
        Files.delete(data.resolve("repair.state"));

        Attempt[] all = {
            () -> start(data, backend),
            () -> failed(Tool.run("verify", data)),
            () -> failed(Tool.run("inspect", data)),
            () -> repair(data)
        };
        denied(data.getParent(), NONE, all);
        denied(data, READ_ONLY, all);
        denied(data, "rw-------", all);
        denied(data.resolve("LOCK"), "r--------", all);
        denied(data, READ_ONLY, () -> refused("--config-check", "--data-dir=" + data));
        Path absent = data.resolveSibling("absent");
        denied(
                data.getParent(),
                READ_ONLY,
                () -> start(absent, backend),
                () -> failure(() -> ProxyLauncher.start(config(absent, "--proxy=on")).close()));
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.toList()) {
                if (path.equals(data.resolve("member/snap"))) {
                    // This file only stops pd-server. A node never reads it.
                    continue;
                }
                if (path.startsWith(data.resolve("member")) || path.endsWith(PromiseFile.NAME)) {
                    // Only a start reads these.
                    denied(path, NONE, all[0]);
                } else if (path.startsWith(data.resolve("regions"))) {
                    // A node starts without its region metadata.
                    denied(path, NONE, all[1], all[3]);
                } else if (!path.startsWith(data.resolve("history"))) {
                    denied(path, NONE, all);
                    if (Files.isDirectory(path)) {
                        denied(path, READ_ONLY, all);
                    }
                }
            }
        }
        Tool.runOk("verify", data);
    }

    @ParameterizedTest
    @CsvSource({
        "file, nope=1, nope",
        "h2, nope=1, nope",
        "file, segment-bytes=1, expected a number"
    })
    void configCheckRejectsTheStorageOptionsThatAStartRejects(
            String backend, String option, String error) {
        String message =
                refused("--config-check", "--storage=" + backend, "--storage-options=" + option);
        assertTrue(message.contains(error), message);
    }

    private static void notDirectories(Path folder, String backend) throws IOException {
        Path file = Files.createFile(folder.resolve("plain"));
        for (Path data : List.of(file, file.resolve("data"))) {
            String check = refused("--config-check", "--data-dir=" + data);
            for (String message : List.of(start(data, backend), check)) {
                assertTrue(message.contains(file + " exists and is not a directory"), message);
            }
        }
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("unmounted"));
        String message = start(link, backend);
        assertTrue(message.startsWith(link + " is a symbolic link whose target is"), message);
    }

    /** The unreadable lost+found of a mount point is no mistake, and no data either. */
    private static void volumes(Path folder, String backend) throws IOException {
        Path data = volume(folder.resolve("volume"));
        String check =
                refused(
                        "--config-check",
                        "--data-dir=" + data,
                        "--initial-cluster=other=http://127.0.0.1:1");
        assertTrue(check.contains("couldn't find local name"), check);
        try (EmbeddedCluster node = EmbeddedCluster.single(data, "--storage=" + backend)) {
            node.get("/pd/api/v1/leader");
        }
        Path export = folder.resolve("volume.export");
        Path imported = volume(folder.resolve("imported"));
        Path converted = volume(folder.resolve("converted"));
        Tool.runOk("export", data, "--output", export);
        Tool.runOk("import", export, "--data-dir", imported, "--to=" + backend);
        Tool.runOk("convert", data, "--to=file", "--output", converted);
        for (Path each : List.of(data, imported, converted)) {
            Tool.runOk("verify", each);
            Tool.runOk("inspect", each);
            Files.delete(each.resolve("lost+found"));
        }
    }

    private static Path volume(Path path) throws IOException {
        Path lost = Files.createDirectories(path.resolve("lost+found"));
        Files.setPosixFilePermissions(lost, PosixFilePermissions.fromString(NONE));
        return path;
    }

    private static void toolFiles(Path folder, Path data) throws IOException {
        Path files = Files.createDirectory(folder.resolve("files"));
        Path export = files.resolve("export");
        Path made = files.resolve("new");
        Tool.runOk("export", data, "--output", export);
        Attempt load = () -> failed(Tool.run("import", export, "--data-dir", made, "--to=file"));
        Attempt status = () -> failed(Tool.snapshot("status", export));
        denied(export, NONE, load, status);
        denied(files, NONE, load, status);
        denied(
                files,
                READ_ONLY,
                load,
                () -> failed(Tool.run("export", data, "--output", made)),
                () -> failed(Tool.run("convert", data, "--to=h2", "--output", made)));
    }

    private static void nodeFiles(Path folder) throws IOException {
        Path files = Files.createDirectory(folder.resolve("etc"));
        Path file = Files.createFile(files.resolve("pd.toml"));
        denied(file, NONE, () -> refused("--config=" + file));
        denied(files, NONE, () -> refused("--config=" + file));
        String token = "--auth-token=jwt,sign-method=HS256,priv-key=" + file;
        denied(file, NONE, () -> refused(token));
        denied(file, "r--------", () -> log(file), () -> checkLog(file));
        Path absent = files.resolve("log/pd.log");
        denied(files, READ_ONLY, () -> log(absent), () -> checkLog(absent));
        assertTrue(log(files).contains(files + " is a directory"));
    }

    private static void certificates(Path tls) throws IOException {
        PrintStream ignored = print(new ByteArrayOutputStream());
        String[] init = {"init", tls.toString(), "--member", "pd1=127.0.0.1"};
        assertEquals(0, CertsCommand.run(init, ignored, ignored));
        Path key = tls.resolve("pd1-key.pem");
        String[] flags = {
            "--client-urls=https://127.0.0.1:2379",
            "--cacert=" + tls.resolve("ca.pem"),
            "--cert=" + tls.resolve("pd1.pem"),
            "--key=" + key
        };
        Attempt node = () -> refused(flags);
        Attempt list = () -> certs("list", tls.toString());
        Attempt add = () -> certs("add", tls.toString(), "--client", "admin");
        Attempt renew = () -> certs("renew", tls.toString());
        denied(tls, NONE, node, list, add, renew);
        denied(tls, READ_ONLY, add, renew);
        denied(tls.resolve("ca.pem"), NONE, node, list, add, renew);
        denied(tls.resolve("ca-key.pem"), NONE, add, renew);
        denied(key, NONE, node, () -> stores(flags));

        // As Kubernetes mounts a Secret: links to files that all users can read and none can write.
        for (String name : List.of("ca-key.pem", "pd1-key.pem")) {
            Path target = Files.move(tls.resolve(name), tls.resolveSibling(name));
            Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("r--r--r--"));
            Files.createSymbolicLink(tls.resolve(name), target);
        }
        LoadResult.Start start =
                assertInstanceOf(LoadResult.Start.class, ConfigLoader.load(flags, Map.of()));
        assertTrue(start.warnings().toString().contains(key + " is readable by every user"));
        assertEquals(0, CertsCommand.run(new String[] {"renew", tls.toString()}, ignored, ignored));
    }

    /** Does something that must fail, and returns the message for the user. */
    private interface Attempt {
        String message() throws IOException;
    }

    private static void denied(Path path, String mode, Attempt... attempts) throws IOException {
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(path);
        String cause =
                "permission denied for user %s: %s has owner %s,"
                        .formatted(
                                Files.getOwner(path).getName(),
                                path,
                                Files.getOwner(path).getName());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        try {
            for (Attempt attempt : attempts) {
                String message = attempt.message();
                assertTrue(message.contains(cause) && message.contains("mode " + mode), message);
                assertFalse(message.matches("(?s).*(the disk|rebuild|damage|--force).*"), message);
            }
        } catch (AssertionError e) {
            throw new AssertionError(path + " with mode " + mode, e);
        } finally {
            Files.setPosixFilePermissions(path, before);
        }
    }

    private static NodeConfig config(Path data, String flag) {
        String[] flags = {
            flag,
            "--name=pd1",
            "--data-dir=" + data,
            "--client-urls=http://127.0.0.1:" + Ports.free(1),
            "--peer-urls=http://127.0.0.1:" + Ports.free(1)
        };
        return EmbeddedCluster.load(List.of(flags));
    }

    private static String start(Path data, String backend) {
        NodeConfig config = config(data, "--storage=" + backend);
        return failure(() -> {
            EtcdLayout.refuseForeign(data);
            PdNode.start(config, fatal -> {}).close();
        });
    }

    private static String failure(Executable start) {
        StartFailure failure = StartFailure.of(assertThrows(RuntimeException.class, start));
        assertEquals(StartFailure.Kind.PERMANENT, failure.kind(), failure.message());
        return failure.message();
    }

    private static String repair(Path data) {
        return failed(Tool.run("repair", data, "--force"));
    }

    private static String log(Path file) {
        NodeConfig config = config(Path.of("unused"), "--log-file=" + file);
        return assertThrows(LogFileException.class, () -> Logging.start(config)).getMessage();
    }

    private static String checkLog(Path file) {
        return refused("--config-check", "--log-file=" + file);
    }

    private static String refused(String... flags) {
        LoadResult.Exit exit =
                assertInstanceOf(LoadResult.Exit.class, ConfigLoader.load(flags, Map.of()));
        assertEquals(2, exit.code(), exit.toString());
        return exit.stderrText();
    }

    private static String failed(Tool.Result result) {
        assertEquals(1, result.code(), result.err());
        return result.err();
    }

    private static String certs(String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int code = CertsCommand.run(words, print(bytes), print(bytes));
        String message = bytes.toString(StandardCharsets.UTF_8);
        assertEquals(1, code, message);
        return message;
    }

    /** Runs {@code pd-node stores} with a node's TLS flags, against a port without a listener. */
    private static String stores(String... flags) {
        String[] words = flags.clone();
        words[0] = "--pd=https://127.0.0.1:" + Ports.free(1);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        assertEquals(2, StoresCommand.run(words, print(bytes), print(bytes)));
        return bytes.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow();
    }

    private static PrintStream print(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }
}
