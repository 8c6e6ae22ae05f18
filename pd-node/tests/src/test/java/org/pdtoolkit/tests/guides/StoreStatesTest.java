package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * Compares the HTTP API, the metrics and pdctl on each state of a store, under changing leaders.
 */
@Tag("long")
class StoreStatesTest {
    private static final Pattern STATE =
            Pattern.compile(
                    "store=\"(\\d+)\",type=\"store_"
                            + "(up|disconnected|down|offline|tombstone)_count\"} 1");

    /** The state of each store, by id, in the metrics' words. */
    private final Map<String, String> expected = new TreeMap<>();

    private FaultyHost lab;

    @Test
    void theyAgreeAcrossATransferAFailoverAndARestart(@TempDir Path directory) throws Exception {
        try (FaultyHost host = new FaultyHost(directory, false)) {
            lab = host;
            lab.startMembers();
            lab.host().startStores("--stores=7", "--regions=12", "--region-mib=1", "--write-mib=0");
            lab.pdctl("config set max-store-down-time 2m");
            lab.setStoreFault(4, "stopped", true);
            lab.pdctl("store delete " + lab.storeId(5));
            for (int store = 1; store <= 7; store++) {
                expected.put(
                        lab.storeId(store), store == 4 ? "down" : store == 5 ? "tombstone" : "up");
            }
            awaitAgreement();

            // Without repairs, the draining store keeps its peers.
            lab.pdctl("config set halt-scheduling true");
            String draining = lab.pdctl("region --jq '.regions[0].leader.store_id'");
            int silent = lab.storeId(7).equals(draining) ? 6 : 7;
            expected.put(draining, "offline");
            expected.put(lab.storeId(silent), "disconnected");
            lab.pdctl("store delete " + draining);
            lab.setStoreFault(silent, "stopped", true);
            awaitAgreement();

            lab.pdctl("member leader transfer " + lab.followers().get(0));
            awaitAgreement();
            lab.host().run("systemctl kill pd-node@" + lab.leader());
            awaitAgreement();
            lab.host().run("for n in 1 2 3; do systemctl kill pd-node@pd$n; done");
            lab.host().run("printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start");
            awaitAgreement();
        }
    }

    /**
     * A new leader needs 20 s to notice a silent store. A store that was down under its predecessor
     * must be down in each view from the start.
     */
    private void awaitAgreement() {
        boolean settled = expected.containsValue("offline");
        Await.value(
                "the states " + expected,
                Duration.ofSeconds(1),
                () -> {
                    List<Map<String, String>> views = views();
                    for (Map<String, String> view : views) {
                        assertTrue(
                                !settled || view.isEmpty() || view.containsValue("down"),
                                views::toString);
                    }
                    return views;
                },
                views -> views.stream().allMatch(expected::equals));
    }

    private List<Map<String, String>> views() throws IOException {
        Pdctl.Output leader = lab.attempt("member leader show -o raw --jq '.client_urls[0]'");
        if (leader.exitCode() != 0) {
            return List.of(Map.of());
        }
        String url = leader.out().strip();
        TestHttp http = TestHttp.plain();
        Map<String, String> api = new TreeMap<>();
        HttpResponse<String> stores = http.get(url + "/pd/api/v1/stores?state=0&state=1&state=2");
        if (stores.statusCode() == 200) {
            for (JsonNode store : FaultyHost.JSON.readTree(stores.body()).findValues("store")) {
                api.put(
                        store.get("id").asText(),
                        store.get("state_name").asText().toLowerCase(Locale.ROOT));
            }
        }
        Map<String, String> metrics = new TreeMap<>();
        STATE.matcher(http.get(url + "/metrics").body())
                .results()
                .forEach(found -> metrics.put(found.group(1), found.group(2)));
        Map<String, String> table = new TreeMap<>();
        Pattern.compile("(?m)^(\\d+) .*?\\b(Up|Disconnected|Down|Offline|Tombstone)\\b")
                .matcher(lab.attempt("store --state Up,Offline,Tombstone -o table").out())
                .results()
                .forEach(found ->
                        table.put(found.group(1), found.group(2).toLowerCase(Locale.ROOT)));
        return List.of(api, metrics, table);
    }
}
