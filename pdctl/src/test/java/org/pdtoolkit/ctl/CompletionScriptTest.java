package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the generated completion scripts in real shells. */
@Tag("slow")
class CompletionScriptTest {
    @TempDir Path directory;

    private static final String OFFERS =
            """
            TYPED                      | OFFERED
            mem                        | member
            h                          | health hot help
            -u x:1 cl                  | cluster
            member l                   | leader leader_priority list
            -o json member leader t            | transfer
            -u x:1 member leader transfer p    | pd1 pd2
            -u x:1 member leader_priority pd2  | pd2
            -u y:2 member leader transfer p    |
            member leader transfer --w         | --wait
            -u x:1 member leader transfer --wait 1s p | pd1 pd2
            member -o j                | json jsonl
            completion z               | zsh
            tso 1                      |
            watch 1 hea                | health
            watch 1 member leader s            | show
            help member leader r               | resign
            member leader transfer --wait 1    | 10s 1m
            --timeout 1                | 10s 1m
            """;

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = OFFERS)
    void offersWordsFlagsValuesAndNames(String typed, String offered)
            throws IOException, InterruptedException {
        makePdctl();
        Path script = directory.resolve("completion");
        Files.writeString(script, Cli.run("completion", "bash").out());
        String body =
                "source "
                        + script
                        + "; PATH="
                        + directory
                        + ":$PATH; COMP_WORDS=(pdctl "
                        + typed
                        + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _pdctl;"
                        + " echo \"${COMPREPLY[*]}\"";
        assertEquals(offered == null ? "" : offered, run("bash", "-uc", body));
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = OFFERS)
    void offersTheSameInFish(String typed, String offered)
            throws IOException, InterruptedException {
        assumeTrue(isInstalled("fish"), "fish is not installed");
        makePdctl();
        Path script = directory.resolve("completion");
        Files.writeString(script, Cli.run("completion", "fish").out());
        String body =
                "set -x PATH "
                        + directory
                        + " $PATH; source "
                        + script
                        + "; complete -C 'pdctl "
                        + typed
                        + "'";

        TreeSet<String> words = new TreeSet<>();
        for (String line : run("fish", "--no-config", "-c", body).split("\n")) {
            words.add(line.split("\t")[0]);
        }

        String all = offered == null ? "" : offered;
        assertEquals(new TreeSet<>(List.of(all.split(" "))), words);
    }

    @Test
    void bashNeitherRunsNorSplitsANameFromTheCluster() throws IOException, InterruptedException {
        Path pdctl = Files.writeString(directory.resolve("pdctl"), "#!/bin/sh\ncat \"$0.names\"\n");
        assertTrue(pdctl.toFile().setExecutable(true));
        String names = "$(touch ran)\n`touch ran`\ntwo words\n*\n";
        Files.writeString(directory.resolve("pdctl.names"), names);
        Files.writeString(directory.resolve("completion"), Cli.run("completion", "bash").out());
        String body =
                """
                cd "$1"; source completion; PATH=$1:$PATH
                COMP_WORDS=(pdctl config placement-rules show --id ''); COMP_CWORD=5; _pdctl
                eval "printf '%s\\\\n' ${COMPREPLY[*]}"
                """;

        assertEquals(names.strip(), run("bash", "-uc", body, "bash", directory.toString()));
        assertFalse(Files.exists(directory.resolve("ran")));
    }

    /** All shells get their names from {@code NamesCommand}. */
    @Test
    void namesWithControlCharactersAreNotOffered() {
        try (PdServer pd = PdServer.abbreviated()) {
            String rules =
                    Stream.of("u001b[31m", "u009b", "r", "n", "t", "u202e")
                            .map(control -> "{\"id\":\"a\\" + control + "b\"},")
                            .collect(Collectors.joining());
            pd.on("GET /pd/api/v1/config/rules", 200, "[" + rules + "{\"id\":\"東京\"}]");

            assertEquals("東京\n", Cli.run("-u", pd.url(), "__names", "rule_ids").out());
        }
    }

    @Test
    void labelKeysIncludeTheLocationLabelsThatNoStoreHasYet() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/labels", 200, "[{\"key\":\"zone\",\"value\":\"z1\"}]")
                    .on(
                            "GET /pd/api/v1/config/replicate",
                            200,
                            "{\"location-labels\":\"zone,host\"}");

            assertEquals("zone\nhost\n", Cli.run("-u", pd.url(), "__names", "labels").out());
        }
    }

    /**
     * Creates a fake pdctl. It prints member names only if the completion script forwards the -u
     * address from the line being completed.
     */
    private void makePdctl() throws IOException {
        Path pdctl = directory.resolve("pdctl");
        Files.writeString(
                pdctl,
                "#!/bin/sh\n[ \"$*\" = '-u x:1 --timeout 1s __names members' ]"
                        + " && printf 'pd1\\npd2\\n'\n");
        assertTrue(pdctl.toFile().setExecutable(true));
    }

    private static boolean isInstalled(String program) {
        for (String folder : System.getenv("PATH").split(":")) {
            if (Files.isExecutable(Path.of(folder, program))) {
                return true;
            }
        }
        return false;
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(shell.waitFor(300, TimeUnit.SECONDS));
        return said.strip();
    }
}
