package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.render.Console;

/** Tests commands while a member is cut off, down or being replaced. */
@Timeout(600)
@Tag("slow")
class MemberTroubleTest {
    private static final String API = "GET /pd/api/v1/";

    private final PdServer first = PdServer.abbreviated();
    private final PdServer second = PdServer.abbreviated();

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private String members(String leader) {
        return Bodies.members(leader, 0, "pd1", "pd2")
                .replace("http://127.0.0.1:2379", first.url())
                .replace("http://127.0.0.1:2389", second.url());
    }

    @ParameterizedTest
    @ValueSource(strings = {"top --interval 10ms", "watch 10ms health"})
    void aRunningScreenLeavesAMemberThatIsCutOff(String line) {
        first.on(API + "members", 200, members("pd1"))
                .on(API + "members", 503, "no leader")
                .on(API + "health", 200, "[]")
                .on(API + "health", 503, "no leader")
                .on(API + "stores", 500, "ErrNotBootstrapped")
                .on("GET /health?*", 503, "");
        second.on(API + "members", 200, members("pd2"))
                .on(API + "health", 200, "[]")
                .on(API + "stores", 500, "ErrNotBootstrapped")
                .on(
                        "GET " + RaftApi.IDENTITY.path(),
                        200,
                        "{\"cluster_id\":\"7312605321862345678\"}");
        // The reader leaves once it has seen the note.
        OutputStream screen =
                new OutputStream() {
                    private final StringBuilder text = new StringBuilder();

                    @Override
                    public void write(int value) throws IOException {
                        if (text.append((char) value).toString().endsWith("now using pd2")) {
                            throw new IOException(Console.BROKEN_PIPE);
                        }
                    }
                };
        Console console =
                new Console(
                        InputStream.nullInputStream(),
                        screen,
                        OutputStream.nullOutputStream(),
                        Map.of("TERM", "dumb"),
                        new Console.Tty(false, true, true, 200));

        int exit = Main.run(("-u " + first.url() + " " + line).split(" "), console);

        assertEquals(ExitCode.BROKEN_PIPE.number(), exit);
        assertTrue(
                second.requests().stream().anyMatch(one -> one.equals(API + "health")),
                second.requests()::toString);
    }

    @Test
    void eachMemberHasOneLineWhileOneIsDown() {
        first.on(API + "members", 200, members("pd1"))
                .on(
                        API + "health",
                        200,
                        "[{\"name\":\"pd1\",\"member_id\":17812345678901234560,\"health\":true},"
                                + "{\"name\":\"pd2\",\"member_id\":17812345678901234561}]");

        String table = Cli.onTerminal(80, "-u", first.url(), "member", "list").out();

        assertTrue(table.contains("no response"), table);
        assertEquals(3, table.lines().count(), table);
    }

    @Test
    void waitLeaderOutlastsAnElection() {
        first.on(API + "members", 200, members("pd1"))
                .on(API + "members", 503, "no leader")
                .on(API + "members", 200, members("pd2"));

        Cli cli = Cli.run("-u", first.url(), "wait", "leader", "pd2");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.err().contains("the leader is pd1"), cli.err());
        assertEquals(
                5, Cli.run("-u", first.url(), "wait", "leader", "pd1", "--wait", "1ms").exit());
    }

    @ParameterizedTest
    @CsvSource({
        "delete name pd9, DELETE /pd/api/v1/members/name/pd9",
        "delete id 9, DELETE /pd/api/v1/members/id/9",
        "leader_priority pd9 1, POST /pd/api/v1/members/name/pd9"
    })
    void aMissingMemberIsAnErrorOnlyWithoutIfExists(String words, String call) {
        first.on(API + "members", 200, members("pd1")).on(call, 404, "\"not found, pd: pd9\"");
        String line = "-u " + first.url() + " member " + words;

        assertEquals(3, Cli.run(line.split(" ")).exit());
        assertEquals(0, Cli.run((line + " --if-exists").split(" ")).exit());
    }
}
