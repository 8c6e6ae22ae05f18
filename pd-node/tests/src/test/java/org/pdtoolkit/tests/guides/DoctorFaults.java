package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.tests.guides.Examination.Problem;
import org.pdtoolkit.tests.support.Await;

/**
 * Seeds faults in one cluster of real processes. Doctor must find each, and after its advice has
 * been followed, it must find nothing. Printed commands run as printed; advice that needs hands,
 * such as freeing disk space, is checked for its words and then carried out by the test.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class DoctorFaults {
    static final String API = "/pd/api/v1/";

    FaultyHost lab;
    Examination doctor;
    private boolean healthy = true;

    abstract boolean tls();

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        lab = new FaultyHost(directory, tls());
        doctor = new Examination(lab);
        lab.startMembers();
        assertEquals(List.of(), doctor.problems(), "right after the start of the members");
        lab.startStores();
        Await.until(
                "heartbeat of all regions",
                () -> Integer.parseInt(lab.pdctl("region --jq .count")) >= 6);
        assertEquals(List.of(), doctor.problems(), "right after the start of the stores");
    }

    @BeforeEach
    void failFastAfterAFaultThatRemains() {
        assertTrue(healthy, "an earlier test has left its fault in the cluster");
    }

    @AfterEach
    void theAdviceHasFixedTheFault() {
        if (healthy) {
            healthy = false;
            doctor.awaitHealthy();
            healthy = true;
        }
    }

    @AfterAll
    void stop() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    void assertAdvises(Problem problem, String words) {
        assertTrue(problem.step().contains(words), problem::toString);
    }

    /** Repeats a change, which is refused until the members have been connected for 5 s. */
    private void changeMembers(String words) {
        Await.until(
                "success of member " + words, () -> lab.attempt("member " + words).exitCode() == 0);
    }

    @Test
    void aLeaderChangeIsNoFault() {
        lab.pdctl("member leader transfer " + lab.followers().get(0));

        // Until its heartbeat reaches the new leader, a region is neither healthy nor unhealthy.
        doctor.await(
                "the regions' heartbeats",
                problems -> {
                    for (Problem problem : problems) {
                        assertTrue(
                                problem.is("replicas warning", "not checked: the PD leader has no"),
                                problem::toString);
                    }
                    return problems.isEmpty();
                });
    }

    @Test
    void aSlowStore() throws IOException {
        lab.setStoreFault(3, "slow", true);
        assertAdvises(
                doctor.find(
                        "evictions warning", "off store " + lab.storeId(3) + ": its disk is slow"),
                "check the disk");
        lab.setStoreFault(3, "slow", false);
        doctor.follow(doctor.find("evictions warning", "is healthy again"));
    }

    @Test
    void aFullStore() throws IOException {
        lab.setStoreFault(4, "full", true);
        assertAdvises(
                doctor.find("space failed", "full on store " + lab.storeId(4)), "free disk space");
        lab.setStoreFault(4, "full", false);
    }

    @Test
    void tooFewStoresForTheReplicas() {
        lab.pdctl("config set max-replicas 5");
        // While PD still adds a fourth peer, doctor reports only the number of stores.
        Problem problem = doctor.find("replicas warning", "PD cannot repair them");
        assertTrue(problem.finding().contains("too few stores"), problem::toString);
        assertAdvises(problem, "lower the replica count");
        lab.pdctl("config set max-replicas 3");
    }

    @Test
    void aRuleThatTooFewStoresMatch() throws Exception {
        lab.call(
                "POST",
                API + "config/rule",
                """
                {"group_id":"pd","id":"z2","role":"learner","count":2,
                 "label_constraints":[{"key":"zone","op":"in","values":["z2"]}]}\
                """);
        assertAdvises(doctor.find("replicas warning", "zone in [z2]"), "change the rule");
        lab.call("DELETE", API + "config/rule/pd/z2", "");
    }

    @Test
    void aScaleInThatWouldBreakTheIsolation() {
        String store = lab.storeId(3);
        lab.pdctl("config set location-labels zone");
        lab.pdctl("config set isolation-level zone");
        lab.pdctl("store delete " + store);
        Problem stuck = doctor.find("scale-in warning", "isolation-level (zone)");
        assertEquals(List.of("pdctl store cancel-delete " + store), stuck.commands());
        doctor.follow(stuck);
        lab.pdctl("config set isolation-level ''");
        lab.pdctl("config set location-labels ''");
    }

    @Test
    void aNearlyFullQuota() throws Exception {
        lab.fillQuota(85);
        doctor.follow(doctor.find("quota warning", "of its storage quota"));
    }

    @Test
    void theNospaceAlarm() throws Exception {
        lab.fillQuota(150);
        doctor.follow(doctor.find("alarms failed", "NOSPACE"));
        doctor.awaitHealthy();
        assertTrue(lab.put("another", new byte[1]));
    }

    @Test
    void aFullDataDirectory() throws IOException {
        lab.setFreeBytes("pd2", 50 << 20);
        assertAdvises(
                doctor.find("data-dir failed", "pd2 has only 50.0 MiB"),
                "free space on the host of pd2");
        lab.setFreeBytes("pd2", 0);
    }

    @Test
    void aLeaderWhoseFilesWereDeleted() throws IOException {
        String member = lab.leader();
        Directories.deleteAll(lab.host().path("/var/lib/pd-node/" + member + "/log"));
        Predicate<Problem> repairable =
                found ->
                        found.is("data-dir failed", member + " has left")
                                && found.step().contains("with a copy");
        Problem problem =
                doctor.await("another leader", all -> all.stream().anyMatch(repairable)).get(0);
        assertTrue(problem.finding().contains(".log was deleted"), problem::toString);
        assertEquals(
                "false",
                lab.pdctl("health --jq '.[] | select(.name == \"" + member + "\") | .health'"));
        assertTrue(lab.attempt("recover").out().contains("storage repair"));
        doctor.follow(problem);
    }

    @Test
    void aWrongClock() throws IOException {
        String member = lab.followers().get(0);
        lab.shiftClock(member, Duration.ofMinutes(-5));
        Problem problem = doctor.find("clock failed", "the clock of " + member + " is ");
        assertTrue(problem.finding().endsWith(" behind the others"), problem::toString);
        doctor.follow(problem);
    }

    @Test
    void aMemberThatNeverStarted() {
        changeMembers("add pd4 " + lab.peerUrl(4) + " --learner");
        doctor.follow(doctor.find("members warning", "never started"));
    }

    @Test
    void anInvalidRecord() throws Exception {
        String cluster = lab.call("GET", API + "cluster", "").get("id").asText();
        assertTrue(lab.put("/pd/" + cluster + "/rules/broken", new byte[] {'{'}));
        // A leader reads the records when it is elected.
        lab.pdctl("member leader transfer " + lab.followers().get(0));
        doctor.follow(doctor.find("records failed", "rules/broken"));
    }

    @Test
    @Order(Integer.MAX_VALUE - 3)
    void oneMemberDownAndThenTwo() {
        List<String> followers = lab.followers();
        lab.host().run("systemctl kill pd-node@" + followers.get(0));
        assertAdvises(
                doctor.find("quorum warning", "down: " + followers.get(0)),
                "one more failure stops the cluster");

        lab.host().run("systemctl kill pd-node@" + followers.get(1));
        List<Problem> problems =
                doctor.await(
                        "a lost quorum",
                        all ->
                                all.stream()
                                        .anyMatch(p ->
                                                p.is("quorum failed", "1 of 3 members are up")));

        assertEquals(
                List.of("ports", "ports", "quorum", "stores"),
                problems.stream().map(Problem::check).toList(),
                problems::toString);
        assertEquals(List.of("pdctl recover"), problems.get(2).commands());
        problems.subList(0, 2).forEach(doctor::follow);
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void theCorruptAlarm() throws Exception {
        String member =
                lab.followers().stream()
                        .filter(name -> !name.equals("pd1"))
                        .findFirst()
                        .orElseThrow();
        String id =
                lab.pdctl(
                        "member --jq '.members[] | select(.name == \""
                                + member
                                + "\") | .member_id'");
        lab.call(
                "POST",
                "/v3/maintenance/alarm",
                "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":\"" + id + "\"}");
        doctor.follow(doctor.find("alarms failed", "the data of " + member + " differs"));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aLeftoverLearner() {
        changeMembers("add pd4 " + lab.peerUrl(4) + " --learner");
        lab.startFourthMember();
        doctor.follow(doctor.find("members warning", "pd4 is a learner"));
        doctor.awaitHealthy();
        changeMembers("delete name pd4");
        lab.host().run("systemctl kill pd-node@pd4");
    }

    /** Runs last, because it removes a store. */
    @Test
    @Order(Integer.MAX_VALUE)
    void deadStoresAndARangeHoleUnderANewLeader() throws Exception {
        lab.pdctl("wait idle");
        String region = lab.pdctl("region --jq '.regions[0].id'");
        List<String> holders =
                List.of(
                        lab.pdctl("region " + region + " --jq '.peers[].store_id'")
                                .split("\n", -1));
        List<Integer> dead =
                Stream.of(1, 2, 3, 4)
                        .filter(store -> holders.contains(lab.storeId(store)))
                        .limit(2)
                        .toList();
        for (int store : dead) {
            lab.setStoreFault(store, "stopped", true);
        }
        lab.pdctl("member leader transfer " + lab.followers().get(0));

        List<Problem> problems =
                doctor.await(
                        "regions without a quorum",
                        all -> all.stream().anyMatch(p -> p.is("regions failed", "no quorum in")));
        assertEquals(
                List.of("stores", "regions", "replicas"),
                problems.stream().map(Problem::check).toList(),
                problems::toString);
        assertAdvises(problems.get(0), "start stores");
        assertAdvises(problems.get(1), "start stores");
        assertEquals(List.of("pdctl recover"), problems.get(1).commands());
        assertFalse(problems.toString().contains("store delete"), problems::toString);
        lab.call("DELETE", API + "admin/cache/region/" + region, "");
        assertAdvises(doctor.find("holes failed", "no region covers 1 key range"), "start stores");

        // One store comes back, and the other is lost for good.
        lab.setStoreFault(dead.get(0), "stopped", false);
        doctor.await(
                "a quorum in every region",
                all ->
                        all.stream()
                                .allMatch(p -> List.of("stores", "replicas").contains(p.check())));
        String lost = lab.storeId(dead.get(1));
        lab.pdctl("config set replica-schedule-limit 0");
        doctor.follow(doctor.find("stores failed", "no heartbeats from store " + lost + " "));
        doctor.follow(doctor.find("scale-in warning", "replica-schedule-limit is 0"));
    }
}
