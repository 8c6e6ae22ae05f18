package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.guides.Examination.Problem;

/** Runs the faults without TLS, and adds those of settings, which TLS does not affect. */
@Tag("long")
class DoctorPlaintextTest extends DoctorFaults {
    @Override
    boolean tls() {
        return false;
    }

    /** Seeds are pdctl commands, or a path to post to with its body. STORE is a store id. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
config set halt-scheduling true        | scheduling | halt-scheduling is true
config set replica-schedule-limit 0    | scheduling | replica-schedule-limit is 0
config set leader-schedule-limit 0     | scheduling | leader-schedule-limit is 0
config set region-schedule-limit 0     | scheduling | region-schedule-limit is 0
config set hot-region-schedule-limit 0 | scheduling | hot-region-schedule-limit is 0
config set merge-schedule-limit 0      | scheduling | merge-schedule-limit is 0
store limit STORE 0.01 add-peer        | scheduling | of store STORE is below 1
scheduler pause balance-region-scheduler 3600 | scheduling | scheduler is paused until
scheduler remove balance-leader-scheduler     | scheduling | scheduler is not running
scheduler add shuffle-leader-scheduler        | scheduling | meant for tests
scheduler add evict-leader-scheduler STORE    | evictions  | leaders off store STORE
scheduler add grant-leader-scheduler STORE    | evictions  | leaders to store STORE
maintenance set upgrade "it's $(over)"        | maintenance | it's $(over)
/checker/rule {"delay":3600}                  | scheduling | checker is paused until
/config?ttlSecond=900 {"schedule.leader-schedule-limit":0} | scheduling | temporarily 0
/admin/cluster/markers/snapshot-recovering {} | maintenance | snapshot-recovering
/admin/cluster/markers/pitr-restore-mode {}   | maintenance | pitr-restore-mode
/config/schedule {"store-limit":{"STORE":{"add-peer":15,"remove-peer":0}}} \
                                              | scheduling | no limit at all
""")
    void aForgottenSetting(String seed, String check, String phrase) throws Exception {
        String store = seed.contains("STORE") ? lab.storeId(2) : "";
        String line = seed.replace("STORE", store);
        if (line.startsWith("/")) {
            String[] parts = line.substring(1).split(" ", 2);
            lab.call("POST", API + parts[0], parts[1]);
        } else {
            lab.pdctl(line);
        }

        List<Problem> problems = doctor.problems();

        assertEquals(1, problems.size(), problems::toString);
        assertTrue(
                problems.get(0).is(check + " warning", phrase.replace("STORE", store)),
                problems::toString);
        doctor.follow(problems.get(0));
    }
}
