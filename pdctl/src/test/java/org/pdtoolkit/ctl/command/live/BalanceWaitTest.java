package org.pdtoolkit.ctl.command.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

/** Tests {@code wait balanced} in virtual time, with the responses of both programs' shared API. */
class BalanceWaitTest {
    private static final String SCALE_OUT = "a:90 b:90 c:90 a:0 b:0 c:0";

    private final Map<String, String> pages = new HashMap<>();
    private long now;
    private final BalanceWait wait = new BalanceWait(() -> now);

    BalanceWaitTest() {
        Stream.of(
                        "config/schedule",
                        "stats/region",
                        "regions/check/miss-peer",
                        "regions/check/down-peer",
                        "regions/check/extra-peer")
                .forEach(path -> pages.put(path, "{'count':0}"));
        pages.put("config/replicate", "{'enable-placement-rules':'true'}");
        pages.put("operators", "[]");
        pages.put("config/temporary", "[]");
        pages.put("regions/key?key=&limit=256", "{'regions':[]}");
        pages.put("regions/replicated?startKey=&endKey=", "'REPLICATED'");
        pages.put("config/rules", "[{'location_labels':['zone']}]");
        pages.put("schedulers", "['balance-leader-scheduler','balance-region-scheduler']");
        pages.put("stores/limit", "{'4':{'add-peer':15}}");
    }

    /** Sets the stores. Each is ZONE:REGIONS, optionally followed by :LEADERS and :STATE. */
    private void stores(String layout) {
        List<String> all = new ArrayList<>();
        for (String store : layout.split(" ", -1)) {
            String[] parts = (store + ":0").split(":", -1);
            int regions = Integer.parseInt(parts[1]);
            all.add(
                    """
                    {'store':{'id':%d,'state_name':'%s','labels':[{'key':'zone','value':'%s'}]},
                    'status':{'capacity':'1TiB','available':'900GiB','region_count':%d,
                    'region_size':%d,'region_score':%5$d,'leader_weight':1,'leader_score':%s}}\
                    """
                            .formatted(
                                    all.size() + 1,
                                    parts.length > 4 ? parts[3] : "Up",
                                    parts[0],
                                    regions,
                                    100 * regions,
                                    parts[2]));
        }
        pages.put("stores?state=0&state=1&state=2", "{'stores':" + all + "}");
    }

    private String after(long seconds) {
        now += 1_000 * seconds;
        try (PdServer pd = PdServer.abbreviated()) {
            pages.forEach(
                    (path, body) -> pd.on("GET /pd/api/v1/" + path, 200, body.replace('\'', '"')));
            return wait.missing(
                    new PdClient(
                            new Connection(
                                    Endpoint.parseList(pd.url()),
                                    "",
                                    "",
                                    "",
                                    Duration.ofSeconds(30))));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "1, 1 region has a miss-peer"})
    void aRepairThatPdCannotMakeCountsOnlyIfAPeerIsMissing(int missing, String reason) {
        stores("a:45 b:45 c:45");
        pages.put(
                "regions/repairs?examine=all",
                "{'unreported':0,'holes':false,'complete':true,'blocked':[7],"
                        + "'waiting':[],'queued':[],'running':[],'deferred':[]}");
        pages.put("regions/check/miss-peer", "{'count':" + missing + "}");
        assertEquals(reason, after(0));
    }

    @Test
    void aScaleOutHasProgressAndEndsWhenTheStoresAreEven() {
        stores(SCALE_OUT);
        assertEquals(
                "store 4 has 0% of its share, with 13.2 GiB left to move, about 3m at"
                        + " the store limits",
                after(0));
        stores("a:60 b:60 c:60 a:30 b:30 c:30");
        assertEquals(
                "store 4 has 66% of its share, with 4.4 GiB left to move, about 30s to go",
                after(60));
        stores("a:46 b:45 c:45 a:44 b:45 c:45");
        pages.put("operators", "['balance-region {mv peer}']");
        assertNotEquals("", after(30));
        pages.put("operators", "['move-hot-write-peer {mv peer}']");
        assertEquals("", after(5));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
config/schedule  | {'region-schedule-limit':0}   | set region-schedule-limit 2048
config/schedule  | {'halt-scheduling':'true'}    | halt-scheduling is true
config/schedule  | {'tolerant-size-ratio':1000}  | set tolerant-size-ratio 0
config/schedule  | {'low-space-ratio':0.01}      | free disk space on store 4
config/temporary | [{'name':'schedule.region-schedule-limit','value':'0'}] | temporarily
schedulers       | []                            | scheduler add balance-region
stores/limit     | {'4':{'add-peer':0.01}}       | store limit 4 15 add-peer
operators        | []                            | PD moves no region there
schedulers?status=paused&timestamp=true | [{'name':'balance-region-scheduler',\
'paused_at':'2026-01-01T00:00:00Z','resume_at':'2099-01-01T00:00:00Z'}] | is paused
config/region-label/rules | [{'labels':[{'key':'schedule','value':'deny'}]}] | deny
""")
    void blockedBalancingNeverSucceeds(String path, String response, String cause) {
        stores(SCALE_OUT);
        pages.put(path, response);
        assertNotEquals("", after(0));
        String reason = after(3_600);
        assertTrue(reason.contains("stuck: ") && reason.contains(cause), reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
# Each zone holds one replica of every region.
a:15 b:90 c:90 a:15 a:15 a:15 a:15 a:15 | operators | [] | true
a:90 b:90 c:90 d:0  | operators    | []                                      | false
a:90 b:90 c:90 d:0  | config/rules | [{'label_constraints':[{'key':'zone'}]}] | true
a:90 b:90 c:90 a:10 | operators    | []                                      | false
a:200 b:200 c:200 a:0 | stats/region | {'count':200,'empty_count':200}       | true
# A rule may keep the leaders in one zone, but a limit of 0 only blocks them.
a:90:90 b:90 c:90   | operators       | []                                   | true
a:90:90 b:90 c:90   | config/schedule | {'leader-schedule-limit':0}          | false
a:90 b:90 c:90 d:90:0:Disconnected | operators | []                          | false
""")
    void unevenStoresAreBalancedOnlyIfNoMoveIsPossible(
            String layout, String path, String response, boolean ends) {
        stores(layout);
        pages.put(path, response);
        assertNotEquals("", after(0));
        assertNotEquals("", after(10));
        assertEquals(ends, after(10).isEmpty());
    }

    @Test
    void theSchedulersGetTheirTimeAfterABlockHasEnded() {
        stores("a:90:90 b:90 c:90");
        pages.put("config/schedule", "{'leader-schedule-limit':0}");
        assertNotEquals("", after(0));
        pages.put("config/schedule", "{}");
        assertNotEquals("", after(600));
    }
}
