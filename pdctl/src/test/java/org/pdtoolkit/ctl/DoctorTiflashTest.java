package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Runs {@code doctor} on a cluster with TiFlash stores. */
class DoctorTiflashTest extends DoctorFixture {

    /** Sets the states of the stores, of which those after the third are TiFlash. */
    private void mixedStores(String states) {
        stores(states.split(" ", -1));
        responses.compute(
                "stores?state=0&state=1&state=2",
                (path, json) ->
                        json.replaceAll(
                                "'id':[45],", "$0'labels':[{'key':'engine','value':'tiflash'}],"));
    }

    @ParameterizedTest
    @CsvSource({
        "Up Up, 4 5, ''",
        "Down Up, 4 5, ''",
        "Down Up, 4, 45",
        "Down Down, 4 5, '45, 46'",
        "'', 4, '45, 46'"
    })
    void namesTheTablesThatHaveLostAllTiflashReplicas(String tiflash, String peers, String tables) {
        mixedStores(("Up Up Up " + tiflash).strip());
        responses.put("config/replicate", "{'max-replicas':3,'enable-placement-rules':'true'}");
        String rule =
                "{'group_id':'tiflash','id':'table-%d-r','role':'learner','count':1,"
                        + "'start_key':'%1$d','end_key':'%d'}";
        responses.put(
                "config/rules/group/tiflash",
                "[" + rule.formatted(45, 46) + "," + rule.formatted(46, 47) + "]");
        responses.put(
                "regions/store/4",
                "{'regions':[{'id':9,'start_key':'4501','end_key':'46','peers':["
                        + peers.replaceAll("\\d", "{'id':$0,'store_id':$0,'role':1}")
                                .replace(' ', ',')
                        + "]}]}");
        String found =
                Trees.items(Json.parse(doctor().out())).stream()
                        .filter(one -> Trees.text(one, "check").equals("tiflash"))
                        .map(one -> Trees.text(one, "verdict") + ": " + Trees.text(one, "finding"))
                        .findFirst()
                        .orElseThrow();
        assertTrue(
                found.matches(tables.isEmpty() ? "ok: .*" : "failed: .* table " + tables + ";.*"),
                found);
    }

    @ParameterizedTest
    @CsvSource({
        "Down Down Down Up Up, no heartbeats from any TiKV store, false",
        "Up Up Down Up Up, add a new one first, false",
        "Up Up Up Down Up, no heartbeats from store 4, true"
    })
    void tiflashDoesNotCountAsAStoreForVoters(String states, String text, boolean deletes) {
        mixedStores(states);
        String out = doctor().out();
        assertTrue(out.contains(text), out);
        assertEquals(deletes, out.contains("store delete"), out);
    }

    @ParameterizedTest
    @CsvSource({"miss-peer", "down-peer"})
    void rowsWithoutAWorkingReplicaAreNamedAlthoughAllStoresRun(String list) {
        mixedStores("Up Up Up Up Up");
        responses.put("config/replicate", "{'max-replicas':3,'enable-placement-rules':'true'}");
        responses.put(
                "config/rules/group/tiflash",
                "[{'group_id':'tiflash','id':'table-45-r','role':'learner','count':1}]");
        responses.put(
                "regions/check/" + list,
                "{'count':1,'regions':[{'id':9,'peers':[{'id':1,'store_id':1}]}]}");

        String out = doctor("-o", "tsv").out();

        assertTrue(out.contains("tiflash\twarning\trows have no working TiFlash replica"), out);
    }
}
