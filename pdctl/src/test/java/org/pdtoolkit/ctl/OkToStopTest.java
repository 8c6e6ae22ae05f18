package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreStatus;

/**
 * Runs {@code store ok-to-stop} against a mock of pd-server, so pdctl computes the verdict. Stores
 * 1 and 2 are in zone z1, 3 is in z2, 4 is in z3, 5 is down, and 6 is a TiFlash store.
 */
class OkToStopTest {
    private static final String API = "GET /pd/api/v1/";
    private static final String FIRST_PAGE = API + "regions/key?key=&limit=10240";
    private static final String PEER_4 = "peer 44 on store 4";
    private static final String SWAP =
            ", promote learner " + PEER_4 + " to voter, demote voter peer 2 on store 2 to learner}";

    private final PdServer pd = PdServer.abbreviated();
    private String statusOfStore3 = "";

    @AfterEach
    void stop() {
        pd.close();
    }

    /** Adds a store list in which the first stores last sent a heartbeat at the given seconds. */
    private void stores(int... heartbeats) {
        List<String> labels = List.of("z1", "z1", "z2", "z3", "z3", "tiflash");
        List<String> all = new ArrayList<>();
        for (int id = 1; id <= labels.size(); id++) {
            all.add(
                    ("{'store':{'id':%d,'address':'h%1$d:1','state_name':'%s','last_heartbeat':"
                                    + "%d000000000,'labels':[{'key':'%s','value':'%s'}]},"
                                    + "'status':{%s'capacity':'1TiB',"
                                    + "'available':'900GiB','region_count':0}}")
                            .formatted(
                                    id,
                                    id == 5 ? "Disconnected" : "Up",
                                    1_700_000_000
                                            + (id > heartbeats.length ? 0 : heartbeats[id - 1]),
                                    id == 6 ? "engine" : "zone",
                                    labels.get(id - 1),
                                    id == 3 ? statusOfStore3 : ""));
        }
        serve("GET " + StoreStatus.ALL.path(), "{'stores':" + all + "}");
    }

    private void serve(String request, String json) {
        pd.on(request, 200, json.replace('\'', '"'));
    }

    /** Returns a region. A peer is its store id, followed by L (learner) or w (witness). */
    private static String region(int id, String start, String end, String peers, String more) {
        List<String> list = new ArrayList<>();
        for (String peer : peers.split(" ", -1)) {
            list.add(
                    "{'id':%1$s,'store_id':%1$s,'role':%2$d,'is_witness':%3$s}"
                            .formatted(
                                    peer.charAt(0),
                                    peer.endsWith("L") ? 1 : 0,
                                    peer.endsWith("w")));
        }
        return ("{'id':%d,'start_key':'%s','end_key':'%s','leader':%s,'approximate_size':1,"
                        + "'peers':%s%s}")
                .formatted(id, start, end, list.get(0), list, more == null ? "" : "," + more);
    }

    private void oneRegion(String peers, String more) {
        serve(FIRST_PAGE, "{'count':1,'regions':[" + region(10, "", "", peers, more) + "]}");
    }

    private Cli okToStop(String words) {
        // The mock returns these only after any response that the test has added.
        serve(API + "schedulers", "[]");
        serve(API + "operators", "[]");
        serve(API + "config/replication-mode", "{'replication-mode':'majority'}");
        String line = "-u " + pd.url() + " store ok-to-stop " + words;
        return Cli.onTerminal(Map.of("NO_COLOR", "1"), 80, line.strip().split(" ", -1));
    }

    private String causes(String words) {
        Cli cli = okToStop(words + " -o json");
        List<String> causes =
                Trees.list(Json.parse(cli.out()), "problems").stream()
                        .map(problem -> Trees.text(problem, "cause"))
                        .toList();
        assertEquals(causes.isEmpty() ? 0 : 7, cli.exit(), cli.err());
        return String.join(" ", causes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1 2 3    | 1                        |                      |
                    1 2 3    | --label zone=Z1          | majority             |
                    1 3 4    | --label zone=z1          |                      |
                    1 3 4    | 3 --label zone=z1        | majority             |
                    1 2 5    | 1                        | store_down           |
                    1 2w 3w  | 1                        | witness              |
                    1 2 3 6L | 6                        | last_tiflash_replica |
                    1 2 3 6L | 6 --allow-tiflash-outage |                      |
                    1 2 3    | 1 | pending_peer | 'pending_peers':[{'id':3,'store_id':3}]
                    1 2 3    | 1 | down_peer    | 'down_peers':[{'peer':{'id':3,'store_id':3}}]
                    1 2 3    | 4 | not_reported | 'leader':{'role_name':'Voter'}
                    1 2 3    | 4 | not_reported | 'approximate_size':0
                    """)
    void readsPdsRegions(String peers, String words, String expected, String more) {
        stores();
        oneRegion(peers, more);

        assertEquals(expected == null ? "" : expected, causes(words + " --no-wait"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'is_busy':true,'slow_score':100                    | store_stalled
                    'is_busy':true,'slow_score':100,'is_stalled':true  | store_stalled
                    'is_busy':true,'slow_score':100,'is_stalled':false |
                    'is_busy':true,'slow_score':99                     |
                    'slow_score':100                                   |
                    """)
    void aStoreThatMaySendSubstituteHeartbeatsHasNoVote(String status, String expected) {
        statusOfStore3 = status + ",";
        stores();
        oneRegion("1 2 3", null);

        assertEquals(expected == null ? "" : expected, causes("1 --no-wait"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | 1 4 | operator | add learner " + PEER_4 + "}, 1:{use joint consensus" + SWAP,
                "0 | 1   |          | add learner " + PEER_4 + "}, 1:{use joint consensus" + SWAP,
                "0 | 1   | operator | remove peer on store 2}",
                "1 | 1   |          | remove peer on store 2}, 1:{split region with policy SCAN}",
                "0 | 1   | operator | batch switch witness, switch peer 2 on store 2 to witness,"
                        + " switch peer 3 on store 3 to witness}",
                "0 | 1   |          | transfer leader from store 1 to store 2}",
                "0 | 1   | unknown_operator | teleport peer 2}"
            })
    void followsTheRemainingStepsOfOperators(int current, String ids, String cause, String steps) {
        stores();
        oneRegion("1 2 3", null);
        serve(
                API + "operators",
                ("['x {mv} (kind:region, region:10(1, 1), createAt:T, startAt:T,"
                                + " currentStep:%d, size:1, steps:[0:{%s], timeout:[1m0s])']")
                        .formatted(current, steps));

        assertEquals(cause == null ? "" : cause, causes(ids + " --no-wait"));
    }

    @Test
    void aStoreWhoseLeadersAreEvictedMayStopAtAnyMoment() {
        stores();
        oneRegion("1 2 3", null);
        serve(API + "schedulers", "['evict-leader-scheduler']");
        serve(API + "scheduler-config/evict-leader-scheduler/list", "{'store-id-ranges':{'3':[]}}");

        assertEquals("maintenance", causes("1"));
    }

    @Test
    void theLastVoterOfASiteMayStopOnlyInStateAsync() {
        twoSites("sync");

        assertEquals("", causes("1 --no-wait"));
        assertEquals("dr_last_voter", causes("3 --no-wait"));
        assertTrue(okToStop("3").err().contains("--allow-async"));
    }

    @Test
    void inStateAsyncTheSecondSiteDoesNotVote() {
        twoSites("async");

        assertEquals("dr_cut_off", causes("1 --no-wait"));
        assertEquals("", causes("3 --no-wait"));
        assertTrue(okToStop("3 --no-wait").err().contains("may lack recent commits"));
    }

    private void twoSites(String state) {
        stores();
        oneRegion("1 2 3", null);
        // okToStop adds a response for majority mode after these.
        for (int i = 0; i < 20; i++) {
            serve(
                    API + "config/replication-mode",
                    "{'replication-mode':'dr_auto_sync','dr-auto-sync':"
                            + "{'label-key':'zone','primary':'z1','dr':'z2'}}");
        }
        serve(API + "config/replicate", "{'max-replicas':3}");
        serve(API + "replication_mode/status", "{'dr-auto-sync':{'state':'" + state + "'}}");
    }

    @Test
    void aYesWaitsForNewHeartbeats() {
        stores(0, 0, 0);
        stores(0, 9, 0);
        stores(0, 9, 9);
        oneRegion("1 2 3", null);

        Cli cli = okToStop("1");

        assertEquals(
                "ok to stop store 1: every region keeps a quorum (1 of 1 affected)\n", cli.out());
        assertEquals("note: waiting for the next heartbeat of stores 2, 3\n", cli.err());
        assertEquals(0, cli.exit());
    }

    @Test
    void aNewLeaderGetsTimeForTheFirstHeartbeats() {
        stores(0, 0, 0);
        stores(0, 9, 9);
        oneRegion("1 2 3", "'approximate_size':0");
        oneRegion("1 2 3", null);

        Cli cli = okToStop("1");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.err().contains("waiting for the first heartbeats"), cli.err());
    }

    @Test
    void aStoreThatHasJustFailedIsFoundByWaiting() {
        stores(0, 0, 0);
        stores(9, 9, 0);
        stores(16, 16, 0);
        oneRegion("1 2 3", null);

        assertEquals("store_silent", causes("1"));
    }

    @Test
    void pagesThroughTheRegionsAndNamesThem() {
        stores();
        serve(FIRST_PAGE, "{'regions':[" + region(10, "", "2BFF", "1 2 5", null) + "]}");
        serve(
                API + "regions/key?key=%2b%ff&limit=10240",
                "{'regions':[" + region(11, "30", "", "1 3 5", null) + "]}");

        Cli cli = okToStop("1");

        assertEquals(
                """
                REGION  CAUSE           PEERS BY STORE
                10      store down      1 to stop, 2 up, 5 silent
                11      store down      1 to stop, 3 up, 5 silent
                -       key range hole  keys "2BFF" to "30"
                """,
                cli.out());
        assertTrue(cli.err().contains("start store 5 first"), cli.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                        | 2 | no store is given
                    x                         | 2 | store id
                    --label zone              | 2 | expected KEY=VALUE
                    1 9                       | 3 | no such store: store 9
                    1 --label zone=z9         | 3 | the values of zone are z1, z2, z3
                    --label zone=z1,engine=x  | 3 | no store has the label
                    """)
    void aWrongSelectionIsAnError(String words, int exit, String phrase) {
        stores();
        oneRegion("1 2 3", null);

        Cli cli = okToStop(words);

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(phrase), cli.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
1 2 3 |      | tolerance warning, labels warning | but not zone z1: 1 region
1 3 4 |      | tolerance ok, labels warning | config set location-labels --dry-run zone
1 3 4 | zone | tolerance ok, labels ok | survives any 1 store, any 1 host and any 1 zone
1 2 3 | zone | tolerance warning, labels ok | PD separates them
1 3 5 | zone | tolerance warning, labels ok | does not survive the loss of store 1
1 3 4 | zone,rak | tolerance ok, labels warning | location-labels has rak, but
""")
    void doctorStatesTheFaultTolerance(String peers, String labels, String found, String phrase) {
        String member = "{'name':'pd1','member_id':1,'client_urls':['" + pd.url() + "']}";
        serve(API + "health", "[" + member + "]");
        serve(API + "members", "{'members':[" + member + "],'leader':" + member + "}");
        serve("GET /metrics", "etcd_server_has_leader 1\n");
        serve(
                API + "config/replicate",
                "{'location-labels':'" + (labels == null ? "" : labels) + "'}");
        serve(API + "schedulers", "[]");
        serve(API + "operators", "[]");
        stores();
        oneRegion(peers, null);

        String out = Cli.run("-u", pd.url(), "doctor").out();

        List<String> verdicts =
                ((List<?>) Json.parse(out))
                        .stream()
                                .map(row ->
                                        Trees.text(row, "check") + " " + Trees.text(row, "verdict"))
                                .filter(row -> row.matches("(tolerance|labels) .*"))
                                .toList();
        assertEquals(found, String.join(", ", verdicts), out);
        assertTrue(out.contains(phrase), out);
    }

    @Test
    void aRegionThatHasNotReportedYetGivesATimeToAskAgain() {
        stores();
        oneRegion("1 2 3", "'approximate_size':0");
        Cli cli = okToStop("4 --no-wait");
        String error = cli.err().replaceAll("\\s+", " ");
        assertEquals(7, cli.exit(), error);
        assertTrue(error.contains("not known yet whether it is ok to stop store 4"), error);
        assertTrue(error.contains("ask again in 65 s"), error);
    }
}
