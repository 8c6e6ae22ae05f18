package org.pdtoolkit.ctl.command.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.recover.Outage.Data;
import org.pdtoolkit.ctl.command.recover.Outage.Host;
import org.pdtoolkit.ctl.command.recover.Outage.State;

/** Tests the plans for members that run with damaged storage. */
class RescueStepsTest {
    private static final int SEEDS = 1_500;

    private static Plan plan(Outage outage, List<String> lost, boolean backup) {
        return Verdict.of(outage.observe(), outage.options(lost, backup), ActionCommands.PLAIN);
    }

    /** The last column is the member whose snapshot is restored. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DAMAGED OLD OLD | | Stop1 Repair1 Start1 | |
                    DAMAGED | | Save Stop1 Rerun | | pd1-50
                    DAMAGED OLD DOWN | | Save Start3 | Rerun |
                    DAMAGED OLD DOWN | 3 | Save Stop1 Stop3 Force2 | |
                    DAMAGED OLD DOWN | 13 | Save Stop1 Stop3 Force2 | |
                    DAMAGED OLD HUNG | 3 | Save | |
                    DAMAGED:51 OLD DOWN | 3 | Save Stop2 SetAside2 Stop1 Rerun | | pd1-51
                    DAMAGED:51 INSPECTED DOWN | 23 | Save Stop2 SetAside2 Stop1 Rerun | | pd1-51
                    DAMAGED DAMAGED DOWN | | Save Save Start3 | Rerun |
                    DAMAGED DAMAGED OLD | | Save Save Stop1 Stop2 Force3 | |
                    DAMAGED DAMAGED:52 DAMAGED:51 | | \
                        Save Save Save Stop1 Stop2 Stop3 Rerun | | pd2-52
                    DAMAGED EMPTY EMPTY | | Save | Rerun |
                    DAMAGED EMPTY EMPTY | 23 | \
                        Save Stop2 SetAside2 Stop3 SetAside3 Stop1 Rerun | | pd1-50
                    DAMAGED OLD EMPTY EMPTY EMPTY | 345 | \
                        Save Stop1 Stop3 Stop4 Stop5 SetAside3 SetAside4 SetAside5 Force2 | |
                    DAMAGED DAMAGED OLD OLD DOWN | | Save Save Start5 | Rerun |
                    DAMAGED RESTORED RESTORED | | Save Stop1 Stop1 SetAside1 Repair1 Start1 | |
                    DAMAGED DAMAGED FORCED | | Save Save Stop1 Stop2 | |
                    DOWN DOWN FORCED:DAMAGED | | Save Stop3 Rerun | | pd3-50
                    DAMAGED OTHER OTHER | | Save | |
                    """)
    void advises(String hosts, String lost, String next, String otherwise, String restored) {
        Plan plan = plan(Outage.parse(hosts), Outage.names(lost == null ? "" : lost), false);

        assertTrue(plan.raw().replaceAll("\\s+", " ").contains(Outage.DAMAGE), plan.raw());
        assertEquals(next, VerdictTest.changes(plan, Plan.State.NEXT), plan.raw());
        assertEquals(
                otherwise == null ? "" : otherwise,
                VerdictTest.changes(plan, Plan.State.OTHERWISE),
                plan.raw());
        assertEquals(
                restored == null ? null : "rescued-" + restored + ".snapshot",
                plan.next().backup());
    }

    @Test
    void aRestoreWarnsOfAMemberThatWasNotAsked() {
        Outage outage = Outage.parse("DOWN EMPTY EMPTY");
        assertFalse(plan(outage, List.of(), true).raw().contains("knows no client URL"));

        Observations seen = outage.observe();
        seen.silent().clear();
        Plan plan = Verdict.of(seen, outage.options(List.of(), true), ActionCommands.PLAIN);
        assertTrue(plan.raw().contains("knows no client URL of pd1"), plan.raw());
    }

    @Test
    void aPostponedRestoreKeepsItsBackup() {
        assertEquals("backup", plan(Outage.parse("TIMEOUT"), List.of(), true).next().backup());
    }

    @Test
    @Tag("slow")
    void noPlanEndsAnOnlyCopyBeforeItIsSavedAndVerified() {
        int ended = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<Host> hosts = new ArrayList<>(VerdictTest.randomOutage(random).hosts());
            hosts.replaceAll(host ->
                    host.data() != Data.BLANK && random.nextInt(3) == 0
                            ? new Host(host.number(), host.data(), State.DAMAGED, host.lastIndex())
                            : host);
            Outage outage = new Outage(hosts);
            List<String> lost =
                    hosts.stream()
                            .filter(host -> host.state() != State.UP || host.data() == Data.EMPTY)
                            .filter(host -> random.nextInt(8) > 0)
                            .map(Host::name)
                            .toList();
            try {
                ended += checkOrder(outage, plan(outage, lost, random.nextInt(3) == 0));
            } catch (CtlException e) {
                assertTrue(e.getMessage().startsWith("invalid --lost"), e.getMessage());
            }
        }
        assertTrue(ended > SEEDS / 20, ended + " plans end an only copy");
    }

    /** Returns the number of steps that end an only copy. */
    private static int checkOrder(Outage outage, Plan plan) {
        String context = outage + "\n" + plan.raw();
        List<Action> actions = VerdictTest.actions(plan.steps());
        int ended = 0;
        for (Host host : outage.hosts()) {
            if (host.state() != State.DAMAGED
                    || outage.hosts().stream()
                            .anyMatch(h -> h.data() == host.data() && outage.serves(h))) {
                continue;
            }
            String file = "rescued-%s-%d.snapshot".formatted(host.name(), host.lastIndex());
            int saved =
                    actions.indexOf(
                            new Action.Save("snapshot save --allow-stale", host.url(2379), file));
            int verified = actions.indexOf(new Action.CheckBackup(file));
            assertTrue(saved >= 0 && verified > saved, context);
            for (int i = 0; i < actions.size(); i++) {
                if (actions.get(i) instanceof Action.Force force) {
                    assertFalse(outage.host(force.unit()).equals(host), context);
                } else if (actions.get(i) instanceof Action.Stop stop
                        && outage.host(stop.unit()).equals(host)) {
                    assertTrue(i > verified, context);
                    ended++;
                }
            }
        }
        return ended;
    }
}
