package org.pdtoolkit.ctl.command.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.Abbreviated;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Keyboard;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.tidb.TableNames;

/** Tests the keys and views of {@code top} without a terminal, at 80x24 and without colour. */
@Timeout(300)
class TopNavigationTest {
    private static final String API = "GET /pd/api/v1/";
    private static final Duration LONG = Duration.ofHours(1);

    private final PdServer pd = PdServer.abbreviated();
    private final Connection connection =
            new Connection(Endpoint.parseList(pd.url()), "", "", "", LONG);
    private final TopOverview overview =
            new TopOverview(sample(1, 0), () -> connection, LONG, TableNames.NONE);
    private final TopControls controls = new TopControls(overview);

    @AfterEach
    void stop() {
        controls.close();
        pd.close();
    }

    /** Returns a sample with 30 stores from the id {@code first}, of which one may be down. */
    private static TopSample sample(int first, int down) {
        List<ClusterState.Store> stores =
                IntStream.range(first, first + 30)
                        .mapToObj(id ->
                                new ClusterState.Store(
                                        Integer.toString(id),
                                        id == down ? "Down" : "Up",
                                        "10.0.0." + id + ":20160",
                                        List.of("zone=z" + id % 3),
                                        id % 1000,
                                        9,
                                        "9GiB",
                                        "3GiB",
                                        999_000,
                                        999_000))
                        .toList();
        Members members = Abbreviated.read(Members.class, "{\"members\":[]}");
        ClusterState state = new ClusterState(members, List.of(), stores, 9, List.of(), List.of());
        return new TopSample(LocalTime.NOON, state, null, List.of(), 0, List.of(), Set.of(), "");
    }

    private static String region(int id) {
        return """
        {"id":%d,"start_key":"%08X","end_key":"%08X","approximate_size":%d,\
        "cpu_usage":0,"written_bytes":0,"read_bytes":0,"approximate_keys":0,\
        "peers":[{"id":1,"store_id":1},{"id":2,"store_id":2}],"leader":{"id":%d,"store_id":%d}}\
        """
                .formatted(id, id, id + 1, id, 1 + id % 2, 1 + id % 2);
    }

    private static String regions(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(TopNavigationTest::region)
                .collect(Collectors.joining(",", "{\"count\":0,\"regions\":[", "]}"));
    }

    private void type(String keys) {
        keys.chars().forEach(controls::press);
    }

    private String screen() {
        controls.view().refresh(controls.paused());
        Screen size = new Screen(80, 23);
        TopPage page =
                new TopPage(
                        Settings.of(connection),
                        overview.sample(),
                        size,
                        Colors.NONE,
                        TableNames.NONE);
        String text = page.live(controls, false, true);
        assertEquals(23, text.lines().count(), text);
        assertTrue(text.lines().allMatch(line -> SafeText.width(line) <= 80), text);
        assertTrue(text.lines().allMatch(SafeText::isPrintable), text);
        return text;
    }

    private String await(String part) throws InterruptedException {
        while (!screen().contains(part)) {
            Thread.sleep(5);
        }
        return screen();
    }

    private void assertShows(String part) {
        assertTrue(screen().contains(part), screen());
    }

    @Test
    void theSelectionFollowsItsIdAndStaysVisible() {
        type("jj");
        assertShows("\n> 3 ");
        overview.add(sample(1, 20));
        assertShows("\n> 3 ");
        type("s");
        assertShows("\n> 3 ");
        assertShows(" above, 0 below");
        assertShows("\nstore 3  Up  10.0.0.3:20160  zone=z0\nq quit  s sort: leaders");

        overview.add(
                new TopSample(LocalTime.NOON, null, null, List.of(), 0, List.of(), Set.of(), ""));
        type("j\n");
        assertShows("NO DATA");
        overview.add(sample(1, 0));
        assertShows("\n> 3 ");
        controls.press(Keyboard.HOME);
        assertShows("\n> 30 ");
    }

    @Test
    void longIdsAreShownInFull() {
        overview.add(sample(1_234_567_001, 0));

        assertShows("\n> 1234567001 Up ");
    }

    @Test
    void theFilterTakesEveryKeyAsTextAndMatchesIdsAndLabels() {
        type("/q ph\033");
        assertFalse(controls.quit() || controls.paused() || controls.help());

        type("/2 ZONE=z1x\177\n");
        assertShows("filter '2 ZONE=z1': 3 of 30 stores");
        assertShows("\n> 22 ");
        type("/\u202e\n\n");
        assertShows("0 of 30 stores");
        type("\033");
        assertShows("\n> 1 ");
    }

    @Test
    void theOrderAndTheFilterApplyToAllRegionsOfALongList() throws InterruptedException {
        pd.on(API + "regions/store/1", 200, regions(2_500));

        type("\n");
        assertTrue(await("2,500 regions; the first 1,000 by key").contains("\n> 1  "), screen());
        type("G");
        assertShows("\n> 1000    leader ");
        type("gs");
        await("the first 1,000 by size");
        assertShows("\n> 2500    leader ");
        type("/123 follower\n");
        await("filter '123 follower': 6 of 2,500 regions (");
        assertShows("\n> 1239    follower ");
    }

    @Test
    void keysWorkWhileARequestHangs() throws InterruptedException {
        pd.stall(API + "regions/store/2");

        type("j\n");
        pd.awaitRequest(API + "regions/store/2");
        type("j\n");
        assertShows("waiting for PD");
        type("\033");
        assertShows("\n> 2 ");
    }

    @Test
    void aFailureIsNotShownAsAnEmptyList() throws InterruptedException {
        pd.on(API + "regions/store/1", 200, "{\"regions\":[" + region(1));

        type("p\n");

        assertFalse(await("cannot get the regions of store 1").contains("0 regions"));
    }

    @Test
    void aRegionShowsEachPartAsItArrives() throws InterruptedException {
        CountDownLatch gate = new CountDownLatch(1);
        String findings =
                IntStream.range(0, 40)
                        .mapToObj("{\"who\":\"checker\",\"reason\":\"why %d\\u001b\"}"::formatted)
                        .collect(Collectors.joining(",", "[", "]"));
        pd.on(API + "regions/store/1", 200, regions(3))
                .on(API + "region/id/2", 200, region(2))
                .on(API + "explain/region/2", gate, 200, findings);
        type("\n");
        await("3 regions");

        type("j\n");
        assertTrue(await("2 MiB, stores 1*, 2").contains("EXPLANATION\nwaiting for PD"), screen());
        gate.countDown();
        await("why 0\\u001b");
        type("G");
        assertShows("why 39");
        type("\033");
        assertShows("\n> 2 ");
    }

    @Test
    void pdServerHasNoExplanation() throws InterruptedException {
        pd.on(API + "regions/store/1", 200, regions(1)).on(API + "region/id/1", 200, "null");
        type("\n");
        await("\n> 1 ");

        type("\n");

        await("only pd-node explains regions");
        await("it may have been merged");
        assertFalse(await("HISTORY, NEWEST FIRST (read at").contains("found no events"), screen());
    }
}
