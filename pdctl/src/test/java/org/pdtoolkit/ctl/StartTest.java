package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs pdctl as a separate process to test class loading and real standard streams. */
class StartTest {
    @TempDir Path directory;

    /** Runs pdctl in a new JVM, with its output redirected to files. */
    private Cli process(ProcessBuilder.Redirect in, List<String> jvm, String... words)
            throws IOException, InterruptedException {
        return finished(new ProcessBuilder(java(jvm, words)), in);
    }

    private static List<String> java(List<String> jvm, String... words) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(jvm);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("org.pdtoolkit.ctl.Main");
        command.addAll(List.of(words));
        return command;
    }

    private Cli finished(ProcessBuilder builder, ProcessBuilder.Redirect in)
            throws IOException, InterruptedException {
        File out = directory.resolve("out").toFile();
        File err = directory.resolve("err").toFile();
        builder.environment().put("PD_ADDR", PdServer.unusedUrl());
        Process process = builder.redirectInput(in).redirectOutput(out).redirectError(err).start();
        try {
            assertTrue(process.waitFor(300, TimeUnit.SECONDS), "pdctl hangs");
        } finally {
            process.destroyForcibly();
        }
        return new Cli(
                process.exitValue(),
                Files.readString(out.toPath(), StandardCharsets.UTF_8),
                Files.readString(err.toPath(), StandardCharsets.UTF_8));
    }

    @Test
    void commandLoadsOnlyTheClassesItNeeds() throws Exception {
        try (PdServer pd = PdServer.start()) {
            pd.on("GET /pd/api/v1/members", 200, "{}");

            Cli cli =
                    process(
                            ProcessBuilder.Redirect.PIPE,
                            List.of("-Xlog:class+load:stderr"),
                            "-u",
                            pd.url(),
                            "member");

            assertEquals(0, cli.exit());
            assertEquals("{}\n", cli.out());
            assertTrue(cli.err().contains("org.pdtoolkit.ctl.command.member.MemberCommand "));
            for (String unwanted :
                    List.of(
                            "org.jline.",
                            "com.fasterxml.",
                            "picocli.",
                            "org.apache.hc.core5.http2.",
                            "org.apache.hc.core5.reactor.",
                            "java.net.HttpURLConnection",
                            "java.net.http.",
                            "org.pdtoolkit.ctl.shell.",
                            ".HealthCommand",
                            ".JsonSchema",
                            ".RecordField",
                            ".TsoCommand",
                            ".CheckReport",
                            ".EventRecord",
                            ".cli.Resources ",
                            "java.util.logging.Logger ")) {
                assertFalse(cli.err().contains(unwanted), unwanted);
            }
        }
    }

    @Test
    void theShellBuildsOnlyTheCommandsThatAreTyped() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        StringBuilder loaded = new StringBuilder();
        try (URLClassLoader loader =
                new URLClassLoader(
                        classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        loaded.append(name).append('\n');
                        return super.findClass(name);
                    }
                }) {
            Function<Object, List<String>> noNames = source -> List.of();
            loader.loadClass("org.pdtoolkit.ctl.command.Completion")
                    .getMethod("of", List.class, String.class, Function.class)
                    .invoke(null, List.of(), "regi", noNames);
        }

        assertTrue(loaded.indexOf(".RegionCommand") >= 0, loaded.toString());
        for (String unwanted : List.of("picocli.", ".DoctorCommand")) {
            assertEquals(-1, loaded.indexOf(unwanted), unwanted);
        }
    }

    /** Bash continues a script after a command that has handled SIGINT and exited with 130. */
    @Test
    void ctrlCEndsTheCallingScript() throws Exception {
        try (PdServer pd = PdServer.abbreviated().stall("GET /pd/api/v1/members")) {
            Path next = directory.resolve("next");
            // Python gives the script a process group, and restores SIGINT, which a test run in
            // the background ignores.
            String python =
                    "import os, signal, sys; os.setsid(); signal.signal(2, signal.SIG_DFL);"
                            + " os.execvp('bash', sys.argv[1:])";
            List<String> command = new ArrayList<>(List.of("python3", "-c", python, "bash", "-c"));
            command.addAll(List.of("\"$@\"; touch \"$0\"", next.toString()));
            command.addAll(java(List.of(), "-u", pd.url(), "--timeout", "1h", "member"));
            assumeTrue(new ProcessBuilder("sh", "-c", "command -v python3").start().waitFor() == 0);
            Process script = new ProcessBuilder(command).start();
            try {
                pd.awaitRequest("GET /pd/api/v1/members");
                new ProcessBuilder("bash", "-c", "kill -INT -- -" + script.pid()).start().waitFor();

                assertEquals(130, script.waitFor());
                assertFalse(Files.exists(next));
            } finally {
                script.destroyForcibly();
            }
        }
    }

    @Test
    void aPipeThatNobodyClosesDoesNotHoldUpACommand() throws Exception {
        // This test holds the other end of the pipe and never writes to it or closes it.
        Cli cli = process(ProcessBuilder.Redirect.PIPE, List.of(), "tso", "1");

        assertEquals(0, cli.exit(), cli.err());
    }

    @Test
    void withoutCommandAndInputNothingHappens() throws Exception {
        Cli cli = process(ProcessBuilder.Redirect.from(new File("/dev/null")), List.of());

        assertEquals(new Cli(0, "", ""), cli);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: /proc")
    void aClosedInputIsNoScript() throws Exception {
        // Start pdctl with standard input closed. The JVM then reuses descriptor 0 for one of its
        // own files, which pdctl must not run as a script.
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String[] shell = {
            "sh",
            "-c",
            "exec \"$0\" -cp \"$1\" org.pdtoolkit.ctl.Main <&-",
            java,
            System.getProperty("java.class.path")
        };

        assertEquals(
                new Cli(0, "", ""),
                finished(new ProcessBuilder(shell), ProcessBuilder.Redirect.PIPE));
    }

    @Test
    void theEnvironmentOfTheProcessCounts() throws Exception {
        Cli cli = process(ProcessBuilder.Redirect.PIPE, List.of(), "health");

        assertEquals(4, cli.exit());
        assertTrue(cli.err().contains("connection refused"), cli.err());
    }
}
