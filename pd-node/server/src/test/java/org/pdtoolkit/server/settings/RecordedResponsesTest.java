package org.pdtoolkit.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.operator.OperatorControl;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.rule.LabelRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.operator.OperatorEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.pdapi.http.region.HotEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionSchedulingEndpoints;
import org.pdtoolkit.pdapi.http.rule.LabelEndpoints;
import org.pdtoolkit.pdapi.http.rule.RuleEndpoints;
import org.pdtoolkit.pdapi.http.settings.ConfigEndpoints;
import org.pdtoolkit.pdapi.http.settings.LogEndpoints;
import org.pdtoolkit.pdapi.http.store.LimitEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreEndpoints;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

/** Replays the request sequences in answers.txt and compares the responses with PD's. */
class RecordedResponsesTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final String URL = "http://127.0.0.1:2379";

    private record Step(String request, String answer) {}

    /**
     * A cluster of three stores. Regions 101 and 102 have a peer on each store and their leader on
     * store 1.
     */
    static final class Session implements AutoCloseable {
        private final ScriptedPlacement placement = new ScriptedPlacement();
        private final ClusterReaders records = new ClusterReaders(() -> NOW);
        private final TemporarySettings temporary = records.temporarySettings();
        final MemoryKv kv = new MemoryKv();
        final ScriptedScheduling cluster = new ScriptedScheduling(records);
        private final AdapterTimer timer = new AdapterTimer();
        private final BackgroundPool readers = new BackgroundPool("pages", 1, 10);
        private final Router router = new Router();

        Session() {
            placement.bootstrapped = true;
            cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
            for (long id = 1; id <= 3; id++) {
                Store store =
                        Store.newBuilder()
                                .setId(id)
                                .setAddress("127.0.0.1:" + id)
                                .setVersion("8.5.0")
                                .setNodeState(NodeState.Serving)
                                .setLastHeartbeat(System.currentTimeMillis() * 1_000_000)
                                .build();
                cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
            }
            report(101, new KeySpan(Bytes.EMPTY, Bytes.utf8("k")));
            report(102, new KeySpan(Bytes.utf8("k"), Bytes.EMPTY));
            StoreDirectory stores = new StoreDirectory(cluster);
            StoreChanges changes = new StoreChanges(cluster, stores);
            ReplicatedConfig config = new ReplicatedConfig(cluster, kv, temporary, () -> NOW);
            NodeConfigView standard = new NodeConfigView(standard(), () -> "info");
            ConfigItems items =
                    new ConfigItems(
                            config,
                            new ControllerSettings(kv),
                            standard,
                            () -> List.of(URL),
                            level -> {});
            GoTimes times = new GoTimes(() -> NOW, () -> 0);
            SchedulerRequests schedulers = new SchedulerRequests(cluster);
            RegionRequests requests = new RegionRequests(cluster, timer);
            for (HttpEndpoints pages :
                    List.of(
                            new ConfigEndpoints(placement, config, standard, standard, items),
                            new LogEndpoints(placement, items),
                            new StoreEndpoints(
                                    placement, new StoreQueries(cluster, stores), changes),
                            new LimitEndpoints(placement, changes),
                            new RuleEndpoints(
                                    placement, new RuleRequests(cluster, () -> NOW), Runnable::run),
                            new LabelEndpoints(
                                    placement,
                                    cluster,
                                    new LabelRequests(cluster),
                                    () -> NOW,
                                    Runnable::run),
                            new RegionSchedulingEndpoints(placement, cluster, requests),
                            new SchedulerConfigEndpoints(schedulers),
                            new SchedulerEndpoints(placement, schedulers, times),
                            new OperatorEndpoints(
                                    placement, new OperatorControl(cluster, times::text), times),
                            new HotEndpoints(
                                    placement,
                                    new RegionStatistics(cluster),
                                    times,
                                    Runnable::run))) {
                pages.addTo(router);
            }
        }

        private static org.pdtoolkit.config.NodeConfig standard() {
            return ((LoadResult.Start) ConfigLoader.load(new String[0], Map.of())).config();
        }

        private void report(long id, KeySpan span) {
            Peer leader = new Peer(10 * id + 1, 1, PeerRole.VOTER, false);
            List<Peer> peers =
                    List.of(
                            leader,
                            new Peer(10 * id + 2, 2, PeerRole.VOTER, false),
                            new Peer(10 * id + 3, 3, PeerRole.VOTER, false));
            cluster.submitHeartbeat(
                    Region.builder(id)
                            .span(span)
                            .peers(peers)
                            .leader(leader)
                            .reported(true)
                            .build());
        }

        String answer(String request) {
            String[] parts = request.split(" ", 3);
            HttpCall call =
                    new HttpCall(
                            parts[0],
                            "/pd/api/v1" + parts[1],
                            List.of(),
                            parts.length < 3
                                    ? new byte[0]
                                    : parts[2].getBytes(StandardCharsets.UTF_8),
                            new InetSocketAddress(0),
                            new CompletableFuture<>());
            HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
            String body = new String(reply.body(), StandardCharsets.UTF_8);
            return (reply.status() + " " + body.replaceAll("\\n *", "")).strip();
        }

        @Override
        public void close() {
            readers.close();
            timer.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> answersAreThoseOfPd() throws IOException {
        String text;
        try (InputStream file = RecordedResponsesTest.class.getResourceAsStream("answers.txt")) {
            text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        return Stream.of(text.split("\n== "))
                .skip(1)
                .map(session -> {
                    List<String> lines = session.lines().toList();
                    return DynamicTest.dynamicTest(
                            lines.get(0), () -> play(steps(lines.subList(1, lines.size()))));
                });
    }

    private static List<Step> steps(List<String> lines) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isEmpty()) {
                steps.add(new Step(lines.get(i), lines.get(i + 1).strip()));
                i++;
            }
        }
        return steps;
    }

    /**
     * Replays one request sequence. If a recorded response starts and ends with an ellipsis (...),
     * the actual response only has to contain the text in between.
     */
    private static void play(List<Step> steps) {
        try (Session session = new Session()) {
            for (Step step : steps) {
                String actual = session.answer(step.request());
                String wanted = step.answer();
                if (wanted.startsWith("...")) {
                    String part = wanted.replaceAll("^\\.\\.\\.|\\.\\.\\.$", "");
                    assertEquals(true, actual.contains(part), () -> step.request() + ": " + actual);
                } else {
                    assertEquals(wanted, actual, step.request());
                }
            }
        }
    }
}
