package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreReturn;
import org.pdtoolkit.ctl.model.StoreStatus;

/** Runs commands on a mock cluster with the TiKV stores 1 to 3 and the TiFlash stores 4 and 5. */
class TiflashTest {
    private static final String API = "GET /pd/api/v1/";
    private static final long NOW = 1_700_000_000;

    private final PdServer pd = PdServer.abbreviated();
    private final PdServer statusPort = PdServer.abbreviated();
    @TempDir Path home;

    @AfterEach
    void stop() {
        pd.close();
        statusPort.close();
    }

    private void serve(String request, String json) {
        pd.on(request, 200, json.replace('\'', '"'));
    }

    private void stores(String tikvState, long heartbeat, long uptime) {
        List<String> all = new ArrayList<>();
        for (int id = 1; id <= 5; id++) {
            all.add(
                    ("{'store':{'id':%d,'address':'h%1$d:1','state_name':'%s','labels':[%s],"
                                    + "'last_heartbeat':%d000000000,'start_timestamp':%d,"
                                    + "'status_address':'%s'},'status':{'capacity':'1TiB',"
                                    + "'available':'900GiB','region_count':0}}")
                            .formatted(
                                    id,
                                    id > 3 ? "Up" : tikvState,
                                    id > 3 ? "{'key':'engine','value':'tiflash'}" : "",
                                    heartbeat,
                                    NOW - uptime,
                                    statusPort.hostAndPort()));
        }
        serve("GET " + StoreStatus.ALL.path(), "{'stores':" + all + "}");
    }

    private void status(String status) {
        if (status != null) {
            statusPort.on("GET /tiflash/store-status", 200, status);
        }
    }

    private Cli run(String line) {
        List<String> peers = new ArrayList<>();
        for (int id = 1; id <= 5; id++) {
            peers.add("{'id':%d,'store_id':%1$d,'role':%d}".formatted(id, id > 3 ? 1 : 0));
        }
        serve(
                API + "regions/key?*",
                "{'count':1,'regions':[{'id':10,'start_key':'','end_key':'','approximate_size':1,"
                        + ("'leader':" + peers.get(0) + ",'peers':" + peers + "}]}"));
        serve(API + "members", Bodies.members("pd1"));
        serve(API + "schedulers", "[]");
        serve(API + "operators", "[]");
        serve(API + "config/replication-mode", "{'replication-mode':'majority'}");
        return Cli.run(
                Map.of("HOME", home.toString()),
                InputStream.nullInputStream(),
                ("-u " + pd.url() + " " + line).split(" ", -1));
    }

    private PdClient client() {
        return new PdClient(
                new Connection(Endpoint.parseList(pd.url()), "", "", "", Duration.ofSeconds(60)));
    }

    @ParameterizedTest
    @CsvSource({
        "4, Running, 60, 0, ''",
        "4, Ready, 60, 7, TiFlash store 5 takes no queries: it is Ready",
        "4, Stopping, 9000, 7, it is Stopping",
        "4, , 60, 7, cannot tell whether TiFlash store 5 takes queries",
        "4, <html>, 60, 7, cannot tell whether TiFlash store 5 takes queries",
        "4, , 9000, 0, warning: cannot tell whether TiFlash store 5 takes queries",
        "4 --allow-tiflash-outage, Ready, 60, 0, ''",
        "4 --allow-unknown-tiflash, , 60, 0, warning: cannot tell whether TiFlash store 5",
        "4 --allow-unknown-tiflash, Ready, 60, 7, it is Ready",
        "1, Ready, 60, 0, ''"
    })
    void aReplicaCountsOnlyIfItsStoreTakesQueries(
            String stop, String status, long uptime, int exit, String text) {
        stores("Up", NOW, uptime);
        status(status);
        Cli cli = run("store ok-to-stop --no-wait -o json " + stop);
        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(text), cli.err());
        assertEquals(exit == 7, cli.out().contains("tiflash_starting"), cli.out());
        assertEquals(exit == 7, cli.out().contains("5 starting (TiFlash)"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "Running, false, ''",
        "Ready, true, TiFlash store 4 takes no queries: it is Ready",
        ", false, cannot tell whether TiFlash store 4 takes queries",
        ", true, ''"
    })
    void aRestartedStoreIsBackWhenItTakesQueries(String status, boolean accept, String reason) {
        stores("Up", NOW, 60);
        stores("Up", NOW + 10, 60);
        status(status);
        serve(API + "stores/maintenance", "{'stores':[{'store_id':4,'caught_up':true}]}");
        StoreReturn back =
                new StoreReturn(client(), StoreMaintenance.of(client()), List.of(4L), Map.of())
                        .acceptingUnknownTiflash(accept);
        assertEquals("store 4 has not sent a new heartbeat yet", back.missing());
        assertEquals(reason, back.missing().replaceFirst("queries: http.*", "queries"));
    }

    @Test
    void aRestartNamesTheEnginesAndSelectsTikv() {
        stores("Up", NOW, 60);
        status("Running");
        serve(API + "stores/maintenance", "{'stores':[]}");
        String restart = "store restart --dry-run --exec true ";

        Cli all = run(restart + "-o table");
        assertTrue(
                all.out().matches("(?s).*h3:1 +would restart +tikv\n.*tiflash\n"),
                all.out() + all.err());
        assertTrue(all.err().contains("runs for both TiKV and TiFlash"), all.err());
        Cli tikv = run(restart + "--label engine=tikv -o csv");
        assertEquals(4, tikv.out().lines().count(), tikv.out() + tikv.err());
        assertTrue(
                tikv.out().startsWith("step,store_id,address,result,engine,seconds,reason\n"),
                tikv.out());
        assertFalse(tikv.err().contains("TiFlash"), tikv.err());
    }

    @Test
    void anUnreadableStatusIsNamedBeforeARestartAndEveryWaitCanAcceptIt() {
        stores("Up", NOW, 60);
        serve(API + "stores/maintenance", "{'stores':[]}");
        String restart = "store restart 4 --dry-run --exec true";

        Cli refused = run(restart);
        assertEquals(7, refused.exit(), refused.err());
        assertTrue(refused.err().contains(StoreReturn.UNKNOWN_HINT), refused.err());
        for (String line : List.of(restart, "store maintenance end 4 --dry-run")) {
            Cli accepted = run(line + " --allow-unknown-tiflash");
            assertEquals(0, accepted.exit(), accepted.err());
        }
    }

    @Test
    void theCommandOfARestartGetsTheEngine() throws IOException {
        try (RestartableStores stores = new RestartableStores(home)) {
            String exec = "printf x >>'" + home + "'/$STORE_ID; echo is $STORE_ENGINE";
            Cli cli =
                    Cli.run(
                            Map.of("HOME", home.toString()),
                            InputStream.nullInputStream(),
                            "-u",
                            stores.url(),
                            "store",
                            "restart",
                            "1",
                            "--exec",
                            exec);
            assertTrue(cli.err().contains("store 1 | is tikv"), cli.err());
        }
    }

    @Test
    void tiflashHeartbeatsDoNotShowThatTikvReachesPd() {
        stores("Disconnected", NOW, 60);
        StoreLiveness stores = StoreLiveness.read(client());
        assertTrue(stores.allSilent());
        assertEquals(List.of(), stores.tikvIn(StoreLiveness.State.LIVE));
    }
}
