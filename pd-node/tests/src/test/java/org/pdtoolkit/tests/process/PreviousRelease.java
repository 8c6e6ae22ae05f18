package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The previous release, built from this repository's history into {@code target/releases}. */
public final class PreviousRelease {
    /** The commit of the previous release, 0.10.0. */
    private static final String RELEASE = "d0d136eb";

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private PreviousRelease() {}

    /** Returns its checkout, or the built one that the system property upgrade.from names. */
    public static Path checkout() throws IOException, InterruptedException {
        String given = System.getProperty("upgrade.from", "");
        if (!given.isEmpty()) {
            return Path.of(given).toAbsolutePath();
        }
        Path checkout = ROOT.resolve("target/releases/" + RELEASE);
        assumeTrue(
                succeeds("git", "cat-file", "-e", RELEASE),
                "the git history lacks " + RELEASE + "; set -Dupgrade.from to a built checkout");
        if (!Files.exists(checkout)) {
            assertTrue(
                    succeeds(
                            "git",
                            "clone",
                            "-q",
                            "--shared",
                            "--no-checkout",
                            ".",
                            checkout.toString()));
        }
        assertTrue(succeeds("git", "-C", checkout.toString(), "checkout", "-q", RELEASE));
        // Only the server and pdctl, without the checks and the class-data archives that
        // scripts/build would add.
        assertTrue(
                succeeds(
                        "mvn",
                        "--batch-mode",
                        "--quiet",
                        "--file=" + checkout.resolve("pom.xml"),
                        "--projects=pd-node/server,pdctl",
                        "--also-make",
                        "-Dmaven.test.skip=true",
                        "-Danalysis.skip",
                        "-Dstyle.skip",
                        "package"),
                "cannot build " + checkout);
        return checkout;
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .directory(ROOT.toFile())
                        .redirectErrorStream(true)
                        .start();
        process.getOutputStream().close();
        process.getInputStream().transferTo(System.out);
        return process.waitFor() == 0;
    }
}
