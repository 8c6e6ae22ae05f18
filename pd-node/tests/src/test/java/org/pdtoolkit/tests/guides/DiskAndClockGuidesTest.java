package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guides on clocks and on full disks in one cluster. */
@Tag("long")
class DiskAndClockGuidesTest {
    private FaultyHost lab;
    private Examination doctor;

    @Test
    void theGuidesFixTheirFaults(@TempDir Path directory) throws Exception {
        try (FaultyHost host = new FaultyHost(directory, false)) {
            lab = host;
            doctor = new Examination(lab);
            // Timestamps can only lag behind if the cluster starts with slow clocks.
            for (String member : List.of("pd1", "pd2", "pd3")) {
                lab.shiftClock(member, Duration.ofMinutes(-10));
            }
            lab.startMembers();
            clockTrouble();
            lab.startStores();
            fullDisk();
        }
    }

    private static void assertPrints(String phrase, String output) {
        assertTrue(output.contains(phrase), output);
    }

    private void clockTrouble() throws Exception {
        Guide guide = lab.host().guide("clock-trouble.md");
        doctor.find("clock warning", "behind this machine's");
        assertEquals(7, lab.attempt("maintenance advance-tso").exitCode());
        lab.host().run("chronyc makestep");
        lab.shiftClock("pd2", Duration.ofMinutes(5));
        doctor.find("clock failed", "the clock of pd2 is");

        assertPrints("ahead of the others", guide.run("Find the wrong clock"));
        guide.run("Correct the clock");
        doctor.find("timestamps warning", "behind the clock");
        lab.host().run("pdctl context add prod --confirm always");
        for (String command : List.of("advance-tso", "compact")) {
            // setsid detaches the command from a developer's terminal.
            GuideHost.Result refused =
                    lab.host().attempt("setsid -w pdctl --context prod maintenance " + command);
            assertEquals(7, refused.exitCode(), refused.output());
            assertPrints("pass --yes", refused.output());
        }
        lab.host().run("pdctl context remove prod");
        guide.run("Timestamps behind the clock");

        assertEquals(List.of(), doctor.problems());
        guide.assertAllRan();
    }

    private void fullDisk() throws Exception {
        Guide guide = lab.host().guide("full-disk.md");
        lab.host()
                .install(
                        "journalctl",
                        "#!/usr/bin/env bash\n[[ $1 == --vacuum-size=* ]] && rm"
                                + " \"$GUIDE_HOST\"/run/*.disk\n");
        lab.setFreeBytes("pd2", 50 << 20);
        lab.setStoreFault(4, "full", true);
        lab.fillQuota(150);
        doctor.await(
                "three faults",
                all -> all.stream().filter(p -> p.verdict().equals("failed")).count() == 3);

        String table = guide.run("Find out what is full");
        assertPrints("pd2 has only 50.0 MiB free", table);
        assertPrints("the NOSPACE alarm is raised", table);
        assertPrints("the disk is full on store", table);

        guide.run("A PD member's disk");
        assertFalse(lab.put("another", new byte[1]));
        guide.run("PD's storage quota");
        assertTrue(lab.put("another", new byte[1]));

        assertPrints("simulated-store-4", guide.run("A store's disk"));
        assertEquals("[60]", lab.pdctl("store limit --jq '[.[][]] | unique'"));
        lab.setStoreFault(4, "full", false);
        doctor.awaitHealthy();
        guide.assertAllRan();
    }
}
