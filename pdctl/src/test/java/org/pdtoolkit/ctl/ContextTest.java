package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests contexts and the precedence of flags, environment and configuration file. */
class ContextTest {
    private final PdServer tokyo = PdServer.abbreviated();
    private final PdServer osaka = PdServer.abbreviated();
    private final PdServer other = PdServer.abbreviated();

    @TempDir Path home;

    @BeforeEach
    void serve() throws IOException {
        tokyo.on("GET /pd/api/v1/cluster", 200, "tokyo");
        osaka.on("GET /pd/api/v1/cluster", 200, "osaka");
        other.on("GET /pd/api/v1/cluster", 200, "other");
        write(
                """
                context = "tokyo"   # the usual one

                [contexts.tokyo]
                pd = ["%s"]

                [contexts.osaka]
                pd = "%s"
                production = true

                [aliases]
                c = "cluster --timeout 50s"
                member = "tso 1"
                """
                        .formatted(tokyo.url(), osaka.url()));
    }

    @AfterEach
    void stop() {
        tokyo.close();
        osaka.close();
        other.close();
    }

    private void write(String text) throws IOException {
        Files.createDirectories(home.resolve(".config/pdctl"));
        Files.writeString(home.resolve(".config/pdctl/config.toml"), text);
    }

    private Cli run(String variables, String line) {
        Map<String, String> env = new HashMap<>(Map.of("HOME", home.toString()));
        for (String variable : variables.replace("OTHER", other.url()).split(" ")) {
            if (!variable.isEmpty()) {
                env.put(variable.split("=")[0], variable.split("=")[1]);
            }
        }
        String[] words = line.replace("OTHER", other.url()).split(" ");
        return Cli.run(env, InputStream.nullInputStream(), words);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ENVIRONMENT                       | LINE                              | ASKS
                    ''                                | cluster                           | tokyo
                    ''                                | --context osaka cluster           | osaka
                    ''                                | cluster --context=osaka           | osaka
                    PDCTL_CONTEXT=osaka               | cluster                           | osaka
                    PD_ADDR=OTHER                     | cluster                           | other
                    PD_ADDR=OTHER                     | --context osaka cluster           | osaka
                    PD_ADDR=OTHER                     | -u OTHER --context osaka cluster  | other
                    ''                                | -u OTHER cluster                  | other
                    ''                                | c                                 | tokyo
                    ''                                | --context osaka c                 | osaka
                    """)
    void flagBeatsEnvironmentBeatsContext(String environment, String line, String asked) {
        Cli cli = run(environment, line);

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(asked + "\n", cli.out());
    }

    @Test
    void aContextIsAddedUsedAndRemembered() throws IOException {
        assertEquals(0, run("", "-u OTHER --cacert x.pem context add kyoto --production").exit());
        assertEquals(0, run("", "context use kyoto").exit());

        String file = Files.readString(home.resolve(".config/pdctl/config.toml"));
        assertTrue(file.contains("# the usual one"), file);
        assertTrue(file.contains("\n[contexts.kyoto]\npd = \"" + other.url() + "\"\n"), file);
        assertTrue(file.contains("x.pem\"\nproduction = true\n"), file);
        assertEquals("other\n", run("", "cluster").out());
        assertEquals(
                "kyoto,true,true", run("", "context -o csv").out().split("\n")[1].substring(0, 15));
        assertEquals(2, run("", "context add kyoto").exit());
    }

    private static void serveCluster(PdServer server, String id, String memberUrl) {
        String members = "{'header':{'cluster_id':%s},'members':[{'client_urls':['%s']}]}";
        server.on(
                "GET /pd/api/v1/members", 200, members.formatted(id, memberUrl).replace('\'', '"'));
        server.on("DELETE /pd/api/v1/stores/remove-tombstone", 200, "\"done\"");
        server.on("GET /pd/api/v1/stores", 200, "{\"count\":0,\"stores\":[]}");
    }

    /** OSAKA is the address of the protected context, and OTHER another way into its cluster. */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ENVIRONMENT                 | FLAGS
                    PD_ADDR=OSAKA,127.0.0.1:1   | --debug
                    PD_ADDR=OTHER               | --debug
                    PD_ADDR=OTHER               | -u OSAKA/
                    ''                          | -u 127.0.0.1:1,OTHER
                    ''                          | -u LOCALHOST
                    ''                          | --context tokyo -u OTHER
                    """)
    void confirmationFollowsTheCluster(String environment, String flags) throws IOException {
        serveCluster(osaka, "18446744073709551615", osaka.url());
        serveCluster(other, "18446744073709551615", osaka.url());
        serveCluster(tokyo, "7", tokyo.url());
        assertEquals(0, run("", "-u " + osaka.url() + " context add prod --confirm always").exit());
        Path file = home.resolve(".config/pdctl/config.toml");
        String withId = Files.readString(file);
        assertTrue(withId.endsWith("cluster-id = \"18446744073709551615\"\n"), withId);
        String line =
                flags.replace("OSAKA", osaka.url())
                        .replace("LOCALHOST", osaka.url().replace("http://127.0.0.1", "localhost"));

        for (String text : List.of(withId, withId.replaceAll("cluster-id.*", ""))) {
            write(text);
            Cli cli =
                    run(
                            environment.replace("OSAKA", osaka.url()),
                            line + " store remove-tombstone");
            assertEquals(7, cli.exit(), cli.err());
            int contacts = osaka.requests().size();
            assertEquals(0, run("", "store remove-tombstone").exit());
            assertEquals(contacts, osaka.requests().size());
        }
    }

    @Test
    void aContextBehindAProxyIsRecognisedByItsIdAndAnUnknownClusterIsProtected() {
        serveCluster(osaka, "5", other.url());
        // The same address leads to three clusters in turn.
        serveCluster(other, "5", other.url());
        serveCluster(other, "6", other.url());
        other.on("GET /pd/api/v1/members", 500, "\"broken\"");
        run("", "-u " + osaka.url() + " context add prod --confirm always");

        assertEquals(7, run("", "-u OTHER store remove-tombstone").exit());
        assertEquals(0, run("", "-u OTHER store remove-tombstone").exit());
        Cli unknown = run("", "-u OTHER store remove-tombstone");
        assertEquals(7, unknown.exit());
        assertTrue(
                unknown.err().contains("treating this cluster as context 'prod'"), unknown.err());

        int contacts = other.requests().size();
        assertEquals("other\n", run("", "-u OTHER cluster").out());
        assertEquals(contacts + 1, other.requests().size());
    }

    @Test
    void aContextIsRemovedAndTheRestStaysAsItWas() throws IOException {
        Path file = home.resolve(".config/pdctl/config.toml");
        String before =
                Files.readString(file).replace("[contexts.osaka]", "# Osaka\n[contexts.osaka]");
        Files.writeString(file, before);

        assertEquals(0, run("", "context remove tokyo").exit());

        String rest = before.substring(before.indexOf("# Osaka"));
        assertEquals("\n" + rest, Files.readString(file));
        assertEquals("osaka\n", run("", "--context osaka cluster").out());
        assertEquals(2, run("", "context remove tokyo").exit());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theFileMayBeSavedAsWindowsDoes(String charset) throws IOException {
        Path file = home.resolve(".config/pdctl/config.toml");
        String text = "\uFEFF" + Files.readString(file).replace("\n", "\r\n");
        Files.write(file, text.getBytes(Charset.forName(charset)));

        assertEquals(0, run("", "-u OTHER context add kyoto").exit());

        assertEquals("tokyo\n", run("", "cluster").out());
        assertEquals("other\n", run("", "--context kyoto cluster").out());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ENVIRONMENT         | LINE                    | NOTE
                    PD_ADDR=OTHER       | cluster                 | PD_ADDR overrides pd of
                    PD_ADDR=OTHER       | context use osaka       | of context 'osaka'
                    PDCTL_CONTEXT=osaka | cluster                 | 'osaka', not 'tokyo'
                    PD_ADDR=OTHER       | --context osaka cluster |
                    PD_ADDR=OTHER       | -u OTHER cluster        |
                    PDCTL_TIMEOUT=5s    | cluster                 |
                    """)
    void oneLineSaysWhenTheEnvironmentOverridesAContext(
            String environment, String line, String note) {
        String err = run(environment, line).err();

        assertEquals(note == null ? 0 : 1, err.lines().count(), err);
        assertTrue(note == null || err.startsWith("note: ") && err.contains(note), err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-f", "source"})
    void theFlagsThatStartAScriptApplyToItsCommands(String how) throws IOException {
        osaka.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"));
        Path reads = Files.writeString(home.resolve("reads"), "cluster\n");
        Path writes =
                Files.writeString(
                        home.resolve("writes"), "context use osaka\nmember leader resign\n");

        assertEquals("osaka\n", run("", "--context osaka " + how + " " + reads).out());
        run("", "--dry-run " + how + " " + writes);

        assertTrue(
                osaka.requests().stream()
                        .noneMatch(request -> request.startsWith("POST /pd/api/v1/leader")),
                osaka.requests().toString());
        run("", how + " " + writes);
        assertTrue(
                osaka.requests().contains("POST /pd/api/v1/leader/resign"),
                osaka.requests().toString());
    }

    @Test
    void headersAndQuotesCanBeLeftOut() {
        assertEquals("osaka\ntokyo\n", run("", "context --jq .[].name -r").out());
        assertTrue(run("", "context -o csv --no-headers").out().startsWith("osaka,"));
        assertTrue(run("", "context -o table --no-headers").out().startsWith("osaka "));
    }

    @Test
    void aliasDoesNotOverrideACommand() {
        tokyo.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"));

        assertTrue(run("", "member").out().contains("member_id"));
    }

    @Test
    void mistakesAreNamedWithTheFile() throws IOException {
        Cli unknown = run("", "--context osaca cluster");
        assertEquals(2, unknown.exit());
        assertTrue(unknown.err().contains("did you mean 'osaka'?"), unknown.err());

        write("pdd = 1\n");
        assertTrue(run("", "cluster").err().contains("unknown key 'pdd' in " + home));
        write("[contexts]\npd = \"http://127.0.0.1:1\"\n");
        assertTrue(run("", "context list").err().contains("unknown key 'contexts.pd' in " + home));
        write("confirm = \"allways\"\n");
        assertTrue(run("", "cluster").err().contains("invalid confirm 'allways' in " + home));
        write("pd = \n");
        Cli broken = run("", "cluster");
        assertEquals(2, broken.exit());
        assertTrue(broken.err().contains("cannot read " + home), broken.err());
    }
}
