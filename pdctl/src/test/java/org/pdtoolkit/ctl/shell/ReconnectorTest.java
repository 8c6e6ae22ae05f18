package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.model.Reconnector;
import org.pdtoolkit.tests.support.Await;

class ReconnectorTest {
    private static final String IDENTITY = "GET " + RaftApi.IDENTITY.path();

    private final PdServer same =
            PdServer.abbreviated().on(IDENTITY, 200, "{\"cluster_id\":\"7\"}");
    private final PdServer foreign =
            PdServer.abbreviated().on(IDENTITY, 200, "{\"cluster_id\":\"8\"}");
    private final List<String> notes = new ArrayList<>();

    @AfterEach
    void stop() {
        same.close();
        foreign.close();
    }

    private static Connection at(String url) {
        return new Connection(Endpoint.parseList(url), "", "", "", Duration.ofMinutes(1));
    }

    private Reconnector knowing(Connection given, String... urls) {
        List<MemberApi.Member> members =
                Stream.of(urls).map(url -> MemberApi.Member.of("pd", "1", List.of(url))).toList();
        Reconnector reconnector = new Reconnector(given, notes::add);
        reconnector.learn(
                new Members(new MemberApi.Header(7), members, null, null, false, Map.of()));
        return reconnector;
    }

    @Test
    void turnsToAMemberOfTheSameClusterAndSaysSoOnce() {
        same.on("GET /pd/api/v1/ping", 200, "");
        Connection given = at(PdServer.unusedUrl());
        Reconnector reconnector = knowing(given, foreign.url(), same.url());

        Await.until("a switch", () -> reconnector.route(given).equals(at(same.url())));

        assertEquals(at(same.url()), reconnector.route(given));
        assertEquals(1, notes.size());
        assertTrue(
                notes.get(0).endsWith("now using pd at " + same.url().replace("http://", "")),
                notes.get(0));
    }

    @Test
    void leavesAMemberThatIsCutOffOnlyForOneThatServes() {
        String health = "GET /health?*";
        foreign.on(health, 503, "{\"health\":\"false\"}");
        same.on(health, 503, "{\"health\":\"false\"}").on(health, 200, "{\"health\":\"true\"}");
        Connection given = at(foreign.url());
        Reconnector reconnector = knowing(given, same.url());

        assertEquals(given, reconnector.route(given));
        assertEquals(at(same.url()), reconnector.route(given));
        assertTrue(notes.get(0).contains("is cut off"), notes.get(0));
    }

    @Test
    void neverLeavesTlsOrAnAddressThatACommandNames() {
        Connection secure = at(PdServer.unusedUrl().replace("http:", "https:"));
        Connection named = at(PdServer.unusedUrl());

        assertEquals(secure, knowing(secure, same.url()).route(secure));
        assertEquals(named, knowing(at(foreign.url()), same.url()).route(named));
        assertEquals(List.of(), same.requests());
    }

    @Test
    void aMemberThatRespondsWithAnErrorIsKept() {
        foreign.on("GET /pd/api/v1/ping", 500, "\"no leader\"");
        Connection given = at(foreign.url());

        assertEquals(given, knowing(given, PdServer.unusedUrl()).route(given));
    }
}
