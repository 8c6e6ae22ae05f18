package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.client.Json;

/** Tests that {@code member delete} asks for confirmation on a terminal but not in a script. */
class MemberRemovalTest {
    private static final String MEMBERS = "GET /pd/api/v1/members";
    private static final String PD3 = "DELETE /pd/api/v1/members/name/pd3";
    private static final String REMOVED = "\"removed, pd: pd3\"\n";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    /** Runs pdctl on a terminal with the given lines as user input. */
    private Cli typing(String lines, String... words) {
        String[] all = new String[words.length + 4];
        System.arraycopy(new String[] {"-u", pd.url(), "member", "delete"}, 0, all, 0, 4);
        System.arraycopy(words, 0, all, 4, words.length);
        return Cli.atTerminal(lines, all);
    }

    private long removals() {
        return pd.requests().stream().filter(r -> r.startsWith("DELETE")).count();
    }

    @Test
    void typingTheNameConfirms() {
        pd.on(MEMBERS, 200, Bodies.members("pd3")).on(PD3, 200, REMOVED);

        Cli cli = typing("pd3\n", "name", "pd3");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(
                cli.err().contains("pd3, the leader, will be removed permanently; 2 of 3"),
                cli.err());
        assertEquals(1, removals());
    }

    @Test
    void anyOtherAnswerChangesNothing() {
        pd.on(MEMBERS, 200, Bodies.members("pd1")).on(PD3, 200, REMOVED);

        for (String answer : List.of("yes\n", "\n", "")) {
            Cli cli = typing(answer, "name", "pd3");
            assertEquals(7, cli.exit(), cli.err());
            assertTrue(cli.err().contains("nothing was changed"), cli.err());
        }
        assertEquals(0, removals());
    }

    @Test
    void anUnknownNameIsToldBeforeTheQuestion() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"));

        Cli cli = typing("pd33\n", "name", "pd33");

        assertEquals(3, cli.exit());
        assertTrue(cli.err().contains("no member named 'pd33'"), cli.err());
        assertFalse(cli.err().contains("did you mean"), cli.err());
        assertEquals(0, removals());
    }

    @Test
    void anUnknownNamePointsToTheMemberThatHasNotStarted() {
        pd.on(MEMBERS, 200, "{\"members\":[{\"name\":\"pd3\",\"member_id\":1},{\"member_id\":77}]}")
                .on(PD3.replace("pd3", "pd4"), 404, "\"not found, pd: pd4\"");

        for (Cli cli : List.of(typing("", "name", "pd4"), typing("", "name", "pd4", "--yes"))) {
            assertEquals(3, cli.exit(), cli.err());
            assertTrue(cli.err().contains("'pdctl member delete id 77'"), cli.err());
            assertFalse(cli.err().contains("did you mean"), cli.err());
        }
    }

    @Test
    void yesAndScriptsAreNotAsked() {
        pd.on(PD3, 200, REMOVED);

        assertEquals(0, typing("", "name", "pd3", "--yes").exit());
        Cli script = Cli.script("member delete name pd3 -o json\n", "-u", pd.url());

        assertEquals(0, script.exit(), script.err());
        assertEquals("pd3", Trees.text(Json.parse(script.out()), "name"));
        assertEquals(
                List.of(PD3, PD3),
                pd.requests().stream().filter(r -> !r.startsWith("GET")).toList());
    }

    @Test
    void idsAreDecimalOrHexadecimal() {
        pd.on("DELETE /pd/api/v1/members/id/17812345678901234561", 200, "\"removed\"\n");

        assertEquals(0, typing("", "id", "17812345678901234561", "--yes").exit());
        assertEquals(0, typing("", "id", "0xf7322a05675f4b81", "--yes").exit());
        assertEquals(2, removals());
    }

    @Test
    void unknownNameInAScriptListsTheMembers() {
        pd.on(MEMBERS, 200, Bodies.members("pd1")).on(PD3, 404, "\"not found, pd: pd3\"\n");

        Cli cli = Cli.run("-u", pd.url(), "member", "delete", "name", "pd3");

        assertEquals(3, cli.exit());
        assertTrue(cli.err().contains("there is no member named 'pd3'"), cli.err());
    }
}
