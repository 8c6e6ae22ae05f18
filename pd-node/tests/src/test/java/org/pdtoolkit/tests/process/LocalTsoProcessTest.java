package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/** Tests local TSO under load, with real processes in three datacentres. */
@Tag("long")
class LocalTsoProcessTest {
    private static final List<String> DATACENTRES = List.of("dc-1", "dc-2", "dc-3");

    @TempDir Path directory;

    private ProcessCluster cluster;
    private final Map<String, String> places = new LinkedHashMap<>();

    /** One client for global timestamps, followed by one per datacentre. */
    private final List<TsoClient> clients = new ArrayList<>();

    @Test
    void aDatacentreIsCutOffAndComesBack() throws Exception {
        run(3);
    }

    @Test
    @Tag("long")
    void anAllocatorMovesWithinItsDatacentreAndElsewhere() throws Exception {
        run(6);
    }

    private void run(int members) throws Exception {
        for (int i = 0; i < members; i++) {
            places.put("pd" + (i + 1), DATACENTRES.get(i % DATACENTRES.size()));
        }
        ClusterSpec spec =
                ClusterSpec.of(members, directory)
                        .jvmFlags(name -> List.of("-Xms64m", "-Xmx192m"))
                        .flags("--enable-local-tso=true")
                        .flags(name -> List.of("--zone=" + places.get(name)));
        cluster = new ProcessCluster(spec);
        try {
            cluster.start();
            cluster.awaitLeader();
            for (String each : DATACENTRES) {
                Await.until(
                        "local allocator in " + each,
                        () -> each.equals(places.get(allocator(each))));
            }
            clients.add(new TsoClient(cluster.endpoints(), 0).start());
            for (int i = 0; i < DATACENTRES.size(); i++) {
                clients.add(new TsoClient(cluster.endpoints(), i + 1, DATACENTRES.get(i)).start());
            }
            awaitAnswers();
            if (members > DATACENTRES.size()) {
                moveWithin("dc-2");
            }
            cutOff("dc-3");
        } finally {
            clients.forEach(TsoClient::close);
            cluster.close();
        }
        check();
    }

    /** Returns the name of a datacentre's TSO allocator, or an empty string if there is none. */
    private String allocator(String datacentre) {
        return cluster.endpoints()
                .allocatorUrl(datacentre)
                .map(url -> "pd" + (cluster.clientUrls().indexOf(url) + 1))
                .orElse("");
    }

    private void moveWithin(String datacentre) throws Exception {
        String from = allocator(datacentre);
        String to =
                places.keySet().stream()
                        .filter(name -> places.get(name).equals(datacentre) && !name.equals(from))
                        .findFirst()
                        .orElseThrow();
        String page = "/pd/api/v1/tso/allocator/transfer/" + to + "?dcLocation=" + datacentre;
        HttpResponse<String> ordered =
                TestHttp.plain().send("POST", cluster.clientUrls().get(0) + page, "");
        assertEquals(200, ordered.statusCode(), ordered.body());
        Await.until("transfer to " + to, () -> allocator(datacentre).equals(to));
        awaitAnswers();
    }

    /** Pauses all processes of a datacentre, so that they later resume with stale state. */
    private void cutOff(String datacentre) {
        List<NodeProcess> away =
                cluster.nodes().stream()
                        .filter(node -> places.get(node.name()).equals(datacentre))
                        .toList();
        away.forEach(NodeProcess::pause);
        Await.until(
                "allocator in another datacentre",
                () -> {
                    String name = allocator(datacentre);
                    return !name.isEmpty() && !places.get(name).equals(datacentre);
                });
        awaitAnswers();
        away.forEach(NodeProcess::resume);
        Await.until(
                "allocator back in its datacentre",
                () -> datacentre.equals(places.get(allocator(datacentre))));
        awaitAnswers();
    }

    private void awaitAnswers() {
        TsoClient.awaitMore(clients, 100, Await.LIMIT);
    }

    private void check() {
        TsoHistory global = clients.get(0).history();
        for (int i = 1; i < clients.size(); i++) {
            TsoHistory local = clients.get(i).history();
            assertEquals(List.of(), TsoHistory.violations(List.of(global, local)));
            assertTrue(local.size() >= 300, "responses: " + local.size());
        }
    }
}
