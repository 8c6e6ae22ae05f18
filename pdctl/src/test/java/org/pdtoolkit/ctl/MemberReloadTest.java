package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests {@code member reload}. */
class MemberReloadTest {
    static final String RELOAD = "POST /pd/api/v1/admin/reload";
    static final String RELOADED =
            "{\"applied\":[\"role-admin\"],\"needs_restart\":[\"lease\"],\"warnings\":[\"odd\"]}";

    private static final String HEALTH = "GET /pd/api/v1/health";
    private static final String PREVIEW = "GET /pd/api/v1/admin/reload";

    private final PdServer pd1 = PdServer.abbreviated();
    private final PdServer pd2 = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd1.close();
        pd2.close();
    }

    /** Returns the health of members pd1, pd2 and so on, and of one that has never started. */
    static String health(String... urls) {
        List<String> members = new ArrayList<>(List.of("{\"name\":\"\",\"member_id\":99}"));
        for (int i = 1; i <= urls.length; i++) {
            members.add(
                    "{\"name\":\"pd%d\",\"member_id\":%d,\"client_urls\":[\"%s\"]}"
                            .formatted(i, i, urls[i - 1]));
        }
        return members.toString();
    }

    private Cli reload(String arguments) {
        return Cli.run(("-u " + pd1.url() + " member reload " + arguments).strip().split(" "));
    }

    private void twoMembers() {
        pd1.on(HEALTH, 200, health(pd1.url(), pd2.url())).on(RELOAD, 200, RELOADED);
    }

    private static List<String> results(Cli cli) {
        return ((List<?>) Json.parse(cli.out()))
                .stream().map(member -> Trees.text(member, "result")).toList();
    }

    private static long reloads(PdServer pd) {
        return pd.requests().stream().filter(request -> request.startsWith(RELOAD)).count();
    }

    @Test
    void reloadsEveryMemberOnce() {
        twoMembers();
        pd2.on(RELOAD, 200, "{\"applied\":[]}");

        Cli cli = reload("-o table");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(
                cli.out().matches("(?s).*pd1 +reloaded +role-admin +lease +odd\npd2 +reloaded.*"),
                cli.out());
        assertEquals(List.of(1L, 1L), List.of(reloads(pd1), reloads(pd2)));
    }

    @Test
    void reloadsOnlyTheNamedMembersAndNoneAfterATypo() {
        twoMembers();
        pd2.on(RELOAD, 200, RELOADED);

        assertEquals(3, reload("pd1 pd22").exit());
        assertEquals(List.of("reloaded"), results(reload("pd2 pd2")));
        assertEquals(List.of(0L, 1L), List.of(reloads(pd1), reloads(pd2)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    409 | configuration rejected: lease | rejected    | 7 | stays in force
                    404 | 404 page not found            | unsupported | 1 | it is a pd-server
                    403 | needs role admin              | failed      | 8 | needs role admin
                    421 | for another member            | failed      | 1 | for another member
                    200 | {}                            | failed      | 1 | is missing
                    """)
    void reportsEachFailure(int status, String body, String result, int exit, String message) {
        twoMembers();
        if (status == 200) {
            pd2.verbatim(RELOAD, body);
        } else {
            pd2.on(RELOAD, status, body);
        }

        Cli all = reload("");
        Cli alone = reload("pd2");

        assertEquals(List.of("reloaded", result), results(all));
        assertEquals(9, all.exit());
        assertEquals(exit, alone.exit());
        assertTrue(alone.err().contains(message), alone.err());
    }

    @Test
    void aLostResponseIsNoSuccess() {
        twoMembers();
        pd2.closeWithoutResponse(RELOAD);

        Cli cli = reload("pd2");

        assertEquals(List.of("unknown"), results(cli));
        assertEquals(5, cli.exit());
    }

    @Test
    void anUnreachableMemberIsNotSoughtAtAnotherMember() {
        pd1.on(HEALTH, 200, health(pd1.url(), PdServer.unusedUrl())).on(RELOAD, 200, RELOADED);

        Cli cli = reload("");

        assertEquals(List.of("reloaded", "unreachable"), results(cli));
        assertEquals(9, cli.exit());
        assertEquals(1, reloads(pd1));
    }

    @Test
    void anUnreachableMemberIsTriedThroughTheProxy() {
        pd1.on(HEALTH, 200, health(PdServer.unusedUrl()))
                .on(RELOAD, 200, RELOADED)
                .on(RELOAD, 421, "for another member");

        assertEquals(List.of("reloaded"), results(reload("")));
        assertEquals(List.of("unreachable"), results(reload("")));
    }

    @Test
    void aDryRunOnlyValidates() {
        twoMembers();
        pd1.on(PREVIEW, 200, RELOADED);
        pd2.on(PREVIEW, 409, "configuration rejected: lease");

        Cli cli = reload("--dry-run");

        assertEquals(List.of("valid", "rejected"), results(cli));
        assertEquals(9, cli.exit());
        assertEquals(List.of(0L, 0L), List.of(reloads(pd1), reloads(pd2)));
    }
}
