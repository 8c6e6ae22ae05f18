package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The packages that Maven builds before these tests, and checks for every way to install them. */
final class Packages {
    /** The project's version, from the root pom. */
    static final String VERSION = readVersion();

    private Packages() {}

    private static String readVersion() {
        try {
            Matcher version =
                    Pattern.compile("<version>(.*)</version>")
                            .matcher(Files.readString(GuideHost.ROOT.resolve("pom.xml")));
            assertTrue(version.find());
            return version.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path archive() {
        return built("pd-toolkit-" + VERSION + ".tar.gz");
    }

    static Path deb() {
        return built("pd-toolkit_" + VERSION + "_all.deb");
    }

    static Path rpm() {
        return built("pd-toolkit-" + VERSION + "-1.noarch.rpm");
    }

    static Path pdctlArchive() {
        return built("pdctl", "pdctl-" + VERSION + ".tar.gz");
    }

    private static Path built(String name) {
        return built("pd-node", name);
    }

    private static Path built(String module, String name) {
        Path file = GuideHost.ROOT.resolve(module + "/dist/target").resolve(name);
        assumeTrue(Files.exists(file), name + " is not built; run scripts/package");
        return file;
    }

    /** Checks that every error and warning of lintian has an override. */
    static void assertPassesLintian(Shell shell, Path deb) {
        assumeTrue(shell.succeeds("command -v lintian"), "lintian is not installed");
        shell.run("lintian --no-cfg --fail-on error,warning '" + deb + "'");
    }

    /** Returns a script that prints where the JVM finds the main class of each program. */
    static String mainClassSources(String bin) {
        return """
        for program in pd-node pdctl; do
            _JAVA_OPTIONS=-Xlog:class+load "%s/$program" --version 2>&1 |
                sed -n 's/.* org.pdtoolkit.[a-z]*.Main source: //p'
        done
        """
                .formatted(bin);
    }

    /** Checks the output of {@link #mainClassSources}: both programs map their archive. */
    static void assertArchivesAreMapped(String sources) {
        assertEquals(
                List.of("shared objects file", "shared objects file"), sources.lines().toList());
    }

    /** Checks that three members of an installed copy elect a leader and serve stores. */
    static void assertRunsACluster(Shell shell, Path prefix, int port) {
        String path =
                "PATH=\"" + prefix + "/bin:$PATH\"; export PD_ADDR=http://127.0.0.1:" + port + "; ";
        try {
            String summary =
                    shell.run(path + "pd-playground --detach --stores 3 --base-port " + port);

            assertTrue(summary.contains("stop:  pd-playground --stop"), summary);
            assertEquals("3", shell.run(path + "pdctl member --jq '.members | length'"));
            assertRegions(shell.run(path + "pdctl region --jq '.regions[].peers | length'"));
        } finally {
            shell.run(path + "pd-playground --stop");
        }
    }

    /** Checks a list with the number of peers of each region. */
    static void assertRegions(String peers) {
        assertTrue(peers.lines().filter("3"::equals).count() >= 10, peers);
    }
}
