package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays an incident on three members, and runs the guide to investigating it: a hot range moves, a
 * store dies, a limit is changed, the PD leader is killed, and all members restart.
 */
@Tag("long")
class IncidentGuideTest {
    /**
     * Prints the row and the time of each cell of the heat map above 4 MB/s, which is half the rate
     * of the simulator's hot spot. Tables 103 and 105 get no other writes.
     */
    private static final String HOT_CELLS =
            """
            hot map --since %s -o json -r --jq '.time.columns as $times | .rows[] | .label as $row \
            | .bytes_per_second | to_entries[] | select(.value > 4000000) \
            | $row + " " + $times[.key]'\
            """;

    private static final String LIVE = "pdctl ";
    private static final String BUNDLE = "pdctl --bundle incident.zip ";
    private static final String MEMBERS = "printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 ";
    private static final String DOWN = "store 4 is Down";
    private static final String CHANGED = "changed schedule.leader-schedule-limit from 4 to 7";
    private static final String ELECTED = " is now the PD leader";

    private GuideHost host;
    private Guide guide;
    private Instant start;
    private Instant storeDown;
    private String killed;

    @Test
    void findsEachStepOfAnIncidentLiveAndInABundle(@TempDir Path directory) throws IOException {
        try (GuideHost started = new GuideHost(directory)) {
            host = started;
            guide = host.guide("investigate-an-incident.md");
            // On a busy machine, a slow member must not look unreachable.
            host.run("PDCTL_TIMEOUT=30s");
            host.startCluster(
                    GuideHost.TIMING,
                    "schedule.hot-regions-write-interval = \"1s\"",
                    "schedule.max-store-down-time = \"21s\"");
            start = Instant.now();
            host.startStores("--stores=4", "--regions=20", "--workload=tidb", "--write-mib=0");

            playIncident();

            guide.run("Save the evidence");
            String timeline = guide.run("Read the timeline");
            assertTimeline(timeline);
            assertHotRangeMoved(LIVE);
            narrowDown();
            withoutTheMemberThatSawTheStoreDie(timeline);

            host.run("systemctl kill '*'");
            String offline = guide.run("Work from the bundle");
            assertTimeline(offline);
            assertInOrder(offline, "(?m)^t103", "(?m)^t105");
            assertHotRangeMoved(BUNDLE);
            guide.assertAllRan();
        }
    }

    private void playIncident() {
        moveHotSpot("0.5", "t103");
        moveHotSpot("0.9", "t105");

        host.powerStore(4, false);
        host.await(
                """
                pdctl operator add split-region 5 --policy approximate || true
                pdctl events --since 1h --kind split | grep 'region 5 was split'
                """);
        String down =
                host.await("sleep 2; pdctl events --since 1h --kind store | grep '" + DOWN + "'");
        storeDown = Instant.parse(down.replaceFirst("(?s).*?(\\S+) " + DOWN + ".*", "$1"));
        host.run("pdctl config set leader-schedule-limit 7");

        Instant beforeKill = Instant.now();
        killed = host.await("pdctl member leader show -r --jq .name 2>/dev/null").strip();
        host.run("systemctl kill pd-node@" + killed);
        awaitElection(beforeKill, killed);

        host.run(MEMBERS + "systemctl stop");
        Instant beforeRestart = Instant.now();
        host.run(MEMBERS + "systemctl start");
        host.await("pdctl wait ready --members 3");
        awaitElection(beforeRestart, "none");
    }

    private void moveHotSpot(String position, String table) {
        host.write("../run/hot-write", position);
        host.await(LIVE + HOT_CELLS.formatted(start) + " | grep '^" + table + "'");
    }

    private void awaitElection(Instant since, String notOf) {
        host.await(
                "pdctl events --since %s --kind leader | grep '%s' | grep -v '%s%2$s'"
                        .formatted(since, ELECTED, notOf));
    }

    private void assertTimeline(String output) {
        String successor = "(?!" + killed + ")pd." + ELECTED;
        assertInOrder(output, DOWN, CHANGED, successor, "member pd. started", ELECTED);
        for (String member : List.of("pd1", "pd2", "pd3")) {
            assertInOrder(output, CHANGED, successor, "member " + member + " started");
        }
    }

    private void assertHotRangeMoved(String pdctl) {
        String cells = host.run(pdctl + HOT_CELLS.formatted(start + " --until " + storeDown));
        SortedSet<Instant> before = times(cells, "t103");
        SortedSet<Instant> after = times(cells, "t105");
        assertFalse(before.isEmpty() || after.isEmpty(), cells);
        // A column may be long enough to hold the start of both.
        assertFalse(after.first().isBefore(before.first()), cells);
        assertTrue(before.last().isBefore(after.last()), cells);
    }

    private static SortedSet<Instant> times(String cells, String table) {
        return cells.lines()
                .filter(line -> line.startsWith(table))
                .map(line -> Instant.parse(line.substring(line.lastIndexOf(' ') + 1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void narrowDown() throws IOException {
        String store = guide.run("Narrow it down", 0);
        assertInOrder(store, DOWN);
        assertFalse(store.contains(CHANGED) || store.contains("store 3 joined"), store);
        assertInOrder(guide.run("Narrow it down", 1), "admin-split-region", "region 5 was split");
        assertInOrder(guide.run("Find the load"), "(?m)^t103", "(?m)^t105");
        assertInOrder(Files.readString(host.path("t105.svg")), "<svg", "t105");
    }

    private void withoutTheMemberThatSawTheStoreDie(String timeline) {
        String earlier = timeline.substring(0, timeline.indexOf(DOWN));
        int end = earlier.lastIndexOf(ELECTED);
        String leader = earlier.substring(end - "pd1".length(), end);
        host.run("systemctl kill pd-node@" + leader);

        String output =
                host.run(
                        """
                        pdctl events --since 2h --kind store,change -r \
                        --jq '[.time, .details.until // "-", .event] | join(" ")'
                        """);

        assertInOrder(output, CHANGED);
        // The event is replicated, and the later leaders have not recorded it again.
        List<String> down = output.lines().filter(line -> line.contains(DOWN)).toList();
        assertEquals(1, down.size(), output);
        assertTrue(down.get(0).startsWith(storeDown.toString().replace("Z", "")), output);
        String gap = "(?m)^(\\S+Z) (\\S+Z) missing from .*: " + leader + " was the PD leader and";
        assertTrue(
                Pattern.compile(gap)
                        .matcher(output)
                        .results()
                        .anyMatch(period ->
                                Instant.parse(period.group(1)).isBefore(storeDown)
                                        && Instant.parse(period.group(2)).isAfter(storeDown)),
                output);
    }

    /** Checks that each regular expression matches after the previous one. */
    private static void assertInOrder(String output, String... expressions) {
        int from = 0;
        for (String expression : expressions) {
            Matcher match = Pattern.compile(expression).matcher(output);
            assertTrue(match.find(from), () -> "no '" + expression + "' in order in:\n" + output);
            from = match.end();
        }
    }
}
