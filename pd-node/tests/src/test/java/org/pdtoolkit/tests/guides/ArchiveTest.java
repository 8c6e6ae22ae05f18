package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Ports;

/** Tests the release archive outside the checkout, as a user who is not root. */
@Tag("slow")
class ArchiveTest {
    private static final String INSTALL = "unpacked/install --prefix 'my programs' ";
    private static final int PLAYGROUND_PORTS = 22;

    @TempDir private Path home;

    private Shell shell;
    private Path prefix;

    @BeforeEach
    void unpack() throws IOException {
        shell = new Shell(home, List.of());
        prefix = home.resolve("my programs");
        Files.copy(Packages.archive(), home.resolve("archive"));
        if (shell.run("id -u").equals("0")) {
            shell.run("chown -R 65534 .");
            shell =
                    new Shell(
                            home,
                            List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        shell.run("mkdir unpacked; tar -xzf archive -C unpacked --strip-components=1");
    }

    @AfterEach
    void allowDeletion() {
        new Shell(home, List.of()).run("chmod -R u+w .");
    }

    @Test
    void theArchiveIsCompleteAndHasOneVersion() throws IOException {
        for (String program : List.of("pd-node", "pdctl")) {
            assertEquals(
                    "Release Version: v" + Packages.VERSION,
                    shell.run("unpacked/bin/" + program + " --version")
                            .lines()
                            .findFirst()
                            .orElseThrow());
        }
        assertShipped("scripts", "pd.*", "bin");
        assertShipped("scripts/systemd", ".*\\.(service|timer)", "lib/systemd/system");
        assertShipped("scripts/systemd/examples", ".*", "share/pd-toolkit/examples");
        assertShipped("pd-node/dist/monitoring", ".*", "share/pd-toolkit/monitoring");
        assertShipped("pd-node/docs/guides", ".*", "share/doc/pd-toolkit/guides");
        shell.run("gunzip unpacked/share/man/man?/*.gz");
        assertShipped("man", ".*", "share/man/man?");
        shell.run("for name in $(ls unpacked/bin); do ls unpacked/share/man/man?/$name.?; done");
        InstalledManualTest.assertLinksResolve(home.resolve("unpacked/share/doc/pd-toolkit"));
        shell.run("for program in unpacked/bin/*; do $program --help; done");
        assertTrue(
                shell.run(". unpacked/share/bash-completion/completions/pdctl; complete -p pdctl")
                        .endsWith(" pdctl"));

        String sbom = shell.run("cat unpacked/share/doc/pd-toolkit/sbom.cdx.json");
        String notices = shell.run("cat unpacked/share/doc/pd-toolkit/THIRD-PARTY.txt");
        for (String jar :
                shell.run("basename -a unpacked/lib/pd-toolkit/*/lib/*.jar").lines().toList()) {
            String library =
                    jar.replaceFirst("(-linux-\\w+)?\\.jar$", "").replaceFirst("-(?=\\d)", "@");
            assertTrue(sbom.contains("/" + library + "?"), library + " is not in the SBOM");
            assertTrue(
                    jar.contains(Packages.VERSION)
                            || notices.contains(":" + library.replace('@', ':') + ")\n  License: "),
                    library + " has no notice");
        }
    }

    @Test
    void everyLibraryComesWithTheTextOfItsLicense() throws IOException {
        String docs = "unpacked/share/doc/pd-toolkit";
        assertTrue(shell.run("cat " + docs + "/LICENSE").contains("Apache License"));
        String texts = shell.run("cat " + docs + "/licenses/*");
        List<MatchResult> libraries =
                Pattern.compile("\\(([\\w.-]+):([\\w.-]+):([\\w.-]+)\\)\n  License: (.*)")
                        .matcher(shell.run("cat " + docs + "/THIRD-PARTY.txt"))
                        .results()
                        .toList();
        assertFalse(libraries.isEmpty());
        for (MatchResult library : libraries) {
            if (library.group(4).contains("Apache")
                    || texts.contains("  " + library.group(1) + " ")) {
                continue;
            }
            String name = library.group(2) + "-" + library.group(3) + ".jar";
            Path jar = home.resolve(shell.run("find unpacked/lib -name " + name + " -print -quit"));
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                assertTrue(
                        zip.stream()
                                .anyMatch(entry -> entry.getName().startsWith("META-INF/LICENSE")),
                        "add the license of " + name + " to pd-node/dist/licenses");
            }
        }
    }

    @Test
    @Tag("long")
    void theDebianPackagePassesLintianAndHasNoDeadLink() throws IOException {
        Path deb = Files.copy(Packages.deb(), home.resolve("pd-toolkit.deb"));

        Packages.assertPassesLintian(shell, deb);

        shell.run("dpkg-deb --extract pd-toolkit.deb deb");
        for (String path :
                List.of("share/pd-toolkit/sdk", "lib/pd-toolkit/kit", "lib/pd-toolkit/plugins")) {
            shell.run("diff -r unpacked/" + path + " deb/usr/" + path);
        }
        InstalledManualTest.assertLinksResolve(home.resolve("deb/usr/share/doc/pd-toolkit"));
    }

    @Test
    void theRpmHasTheFilesAndModesOfTheDebianPackage() throws IOException {
        assumeTrue(shell.succeeds("command -v rpm"), "rpm is not installed");
        Files.copy(Packages.deb(), home.resolve("a.deb"));
        Files.copy(Packages.rpm(), home.resolve("a.rpm"));

        shell.run(
                """
                dpkg-deb -c a.deb | awk '/^-/ { print $1, $2, $3, substr($6, 2) }
                    /^l/ { print substr($6, 2), $8 }' |
                    grep -vE '/(lintian/.*|copyright|changelog.gz)$' | sort >deb
                rpm -qlvp a.rpm | awk '/^-/ { print $1, $3 "/" $4, $5, $9 }
                    /^l/ { print $9, $11 }' | sort | diff deb -
                """);
    }

    @Test
    @Tag("long")
    void theRpmPassesRpmlint() throws IOException {
        assumeTrue(shell.succeeds("command -v rpmlint"), "rpmlint is not installed");
        Files.copy(Packages.rpm(), home.resolve(Packages.rpm().getFileName()));
        Files.copy(GuideHost.ROOT.resolve("pd-node/dist/rpmlint.toml"), home.resolve("lint.toml"));

        shell.run("rpmlint --strict --config lint.toml *.rpm");
    }

    private void assertShipped(String source, String names, String target) throws IOException {
        try (Stream<Path> files = Files.list(GuideHost.ROOT.resolve(source))) {
            List<String> checks =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.matches(names))
                            .map(name -> "ls -L unpacked/" + target + "/" + name)
                            .toList();
            assertFalse(checks.isEmpty(), source);
            shell.run(String.join("\n", checks));
        }
    }

    @Test
    void aReadOnlyCopyInAPathWithBlanksRunsACluster() {
        shell.run(INSTALL + "; rm -r unpacked; chmod -R a-w 'my programs'");
        String files = "find 'my programs' -printf '%p %T@\\n' | sort";
        String before = shell.run(files);

        Packages.assertArchivesAreMapped(shell.run(Packages.mainClassSources(prefix + "/bin")));
        Packages.assertRunsACluster(shell, prefix, Ports.free(PLAYGROUND_PORTS));

        assertEquals(before, shell.run(files));
        assertTrue(
                shell.run("cat 'my programs'/lib/systemd/system/pd-node@.service")
                        .contains("\nExecStart=\"" + prefix + "/bin/pd-node\" --config "));
        assertEquals(
                1,
                shell.attempt("grep '^Exec.*/usr/bin/pd' 'my programs'/lib/systemd/system/*")
                        .exitCode());

        // A copy with new file times must work without its archives.
        shell.run("cp -R 'my programs' copy");
        String sources = shell.run(Packages.mainClassSources("copy/bin"));
        assertEquals(2, sources.lines().filter(line -> line.endsWith(".jar")).count(), sources);
    }

    @Test
    void theInstallerRefusesWhatItCannotDoAndChangesNothing() {
        shell.run(
                "mkdir -p foreign/lib/pd-toolkit locked; touch"
                        + " foreign/lib/pd-toolkit/x; chmod a-w locked");

        assertRefused("--prefix", 2, "--prefix needs a directory");
        assertRefused("--prefix 'a\"b'", 2, "must not contain");
        assertRefused("--prefix locked", 1, "cannot write to");
        assertRefused("--prefix foreign", 1, "was not installed by this script");
        assertRefused("--prefix foreign --uninstall", 1, "was not installed by this script");
        assertRefused("--prefix unpacked", 1, "was not installed by this script");
        assertRefused("--prefix empty --uninstall", 1, "is not installed");
        assertEquals("foreign/lib/pd-toolkit/x", shell.run("find foreign locked -type f"));
    }

    private void assertRefused(String arguments, int exitCode, String message) {
        GuideHost.Result result = shell.attempt("unpacked/install " + arguments);
        assertEquals(exitCode, result.exitCode(), result.output());
        assertTrue(result.output().contains(message), result.output());
    }

    @Test
    @Tag("long")
    void anUpgradeLeavesNoOldFile() {
        shell.run("touch unpacked/{bin/old,lib/pd-toolkit/pdctl/lib/old.jar}; " + INSTALL);

        shell.run("rm unpacked/{bin/old,lib/pd-toolkit/pdctl/lib/old.jar}; " + INSTALL);

        assertEquals("", shell.run("find 'my programs' -name 'old*'"));
        Packages.assertArchivesAreMapped(shell.run(Packages.mainClassSources(prefix + "/bin")));
        Packages.assertRunsACluster(shell, prefix, Ports.free(PLAYGROUND_PORTS));
    }
}
