package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.client.ExitCode;

/** Tests pdctl's advice while the damaged pd1 runs beside an empty cluster of pd2 and pd3. */
class OnlyCopyTest {
    private static final String API = "GET /pd/api/v1/";

    private final List<PdServer> members =
            List.of(PdServer.abbreviated(), PdServer.abbreviated(), PdServer.abbreviated());

    @BeforeEach
    void serve() {
        List<String> health = new ArrayList<>();
        for (int id = 1; id <= members.size(); id++) {
            health.add(
                    "{\"name\":\"pd%d\",\"member_id\":%d,\"client_urls\":[\"%s\"]}"
                            .formatted(id, id, members.get(id - 1).url()));
        }
        for (int id = 1; id <= members.size(); id++) {
            boolean damaged = id == 1;
            String identity =
                    """
                    {"name":"pd%1$d","member_id":"%1$d","raft_cluster_id":"1","cluster_id":"%2$d",
                     "history":{"id":"%2$d","origin":"bootstrap","started":"%2$d-01-01T00:00:00Z"},
                     "peer_urls":["http://127.0.0.1:%1$d"],"storage_damage":"%3$s"}\
                    """
                            .formatted(id, damaged ? 2020 : 2021, damaged ? "log is lost" : "");
            String metrics =
                    """
                    etcd_server_proposals_applied_total %d
                    etcd_server_has_leader %d
                    etcd_server_is_leader %d
                    """
                            .formatted(damaged ? 310 : 9, damaged ? 0 : 1, id == 2 ? 1 : 0);
            members.get(id - 1)
                    .on("GET " + RaftApi.IDENTITY.path(), 200, identity)
                    .on("GET /metrics", 200, metrics)
                    .on(API + "health", 200, health.toString());
        }
    }

    @AfterEach
    void stop() {
        members.forEach(PdServer::close);
    }

    private Cli run(String line) {
        String all = members.stream().map(PdServer::url).collect(Collectors.joining(","));
        return Cli.run(("-u " + all + " " + line).split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"recover", "recover -o json", "doctor -o json"})
    void theSnapshotComesFromTheDamagedMemberAndNothingEndsItBefore(String line) {
        String out = run(line).out();

        int save =
                out.indexOf(
                        "pdctl -u %s snapshot save --allow-stale rescued-pd1-310.snapshot"
                                .formatted(members.get(0).url()));
        assertTrue(save >= 0, out);
        assertTrue(out.contains("log is lost"), out);
        assertFalse(out.contains("pd-node@pd1"), out);
    }

    @Test
    void theOnlyCopyIsNotOkToStop() {
        Cli result = run("member ok-to-stop pd1");

        assertEquals(ExitCode.REFUSED.number(), result.exit(), result.out());
        assertTrue(result.err().contains("only copy"), result.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--allow-stale "})
    void noSnapshotIsSavedOfTheEmptyCluster(String flag, @TempDir Path folder) {
        Path file = folder.resolve("rescue");
        Cli result = run("snapshot save " + flag + file);

        assertEquals(ExitCode.REFUSED.number(), result.exit(), result.err());
        assertTrue(result.err().contains("-u " + members.get(0).url()), result.err());
        assertFalse(Files.exists(file));
    }
}
