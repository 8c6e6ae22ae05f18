package org.pdtoolkit.pdapi.grpc.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.region.SyncMessages;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.RegionKeys;
import org.pdtoolkit.tests.support.Seeds;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * Any regions that a member serves in half of its heap come back from a restart and from a full
 * sync with that heap. The leader and the follower are each a {@link SmallHeapMember} in a JVM that
 * exits when its heap is full.
 */
@Tag("slow")
class SmallHeapTest {
    private static final String HEAP = "-Xmx96m";
    private static final String NO_REGIONS = "0/0";
    private static final Jvm LEADER = new Jvm();
    private static final Jvm FOLLOWER = new Jvm();

    @TempDir Path directory;

    @AfterAll
    static void stop() {
        LEADER.stop();
        FOLLOWER.stop();
    }

    /** The seeds have keys of 4 KiB, short keys, and keys of mixed sizes. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void regionsInHalfOfTheHeapComeBack(long seed) throws IOException {
        assertRegionsComeBack(seed, 0.5);
    }

    static LongStream seeds() {
        Seeds seeds = Seeds.ofLongRun(3, 25);
        return LongStream.range(seeds.first(), seeds.end());
    }

    @Tag("long")
    @Tag("search")
    @ParameterizedTest
    @MethodSource("seeds")
    void soDoRegionsInTwoThirdsOfTheHeap(long seed) throws IOException {
        assertRegionsComeBack(seed, 2.0 / 3);
    }

    private void assertRegionsComeBack(long seed, double share) throws IOException {
        String keys = RegionKeys.of(seed).toString();
        String served = LEADER.run("lead", directory, seed + "\t" + share);

        assertEquals(served + " " + served, follow("current", LEADER.url()), keys);
        assertEquals(NO_REGIONS + " " + served, follow("empty", LEADER.url()), keys);
        assertEquals(served, follow("outdated", LEADER.url()).split(" ", -1)[1], keys);
    }

    private String follow(String data, String url) throws IOException {
        return FOLLOWER.run("follow", directory.resolve(data), url);
    }

    @Test
    void aFollowerTakesTheLargeMessagesOfAnEarlierRelease() throws IOException {
        String served = LEADER.run("lead", directory, "0\t0.5");
        int count = Integer.parseInt(served.split("/", -1)[0]);
        try (ClientPort port =
                ClientPorts.open(
                        List.of(new EarlierLeader(RegionKeys.of(0), count)),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(404)))) {
            String url = "http://127.0.0.1:" + port.addresses().get(0).getPort();

            assertEquals(served + " " + served, follow("current", url));
        }
    }

    /** Sends a full sync in messages of 1,000 regions, whatever their size. */
    private static final class EarlierLeader extends PDGrpc.PDImplBase {
        private final RegionKeys keys;
        private final int count;

        EarlierLeader(RegionKeys keys, int count) {
            this.keys = keys;
            this.count = count;
        }

        @Override
        public StreamObserver<SyncRegionRequest> syncRegions(
                StreamObserver<SyncRegionResponse> follower) {
            ServerCallStreamObserver<SyncRegionResponse> stream =
                    (ServerCallStreamObserver<SyncRegionResponse>) follower;
            int[] sent = {0};
            stream.setOnReadyHandler(() -> {
                while (stream.isReady() && sent[0] < count + 1_000) {
                    int from = sent[0];
                    sent[0] += 1_000;
                    // The last message is empty, which ends the full sync.
                    List<Region> some =
                            IntStream.range(from, Math.min(sent[0], count))
                                    .mapToObj(at -> SmallHeapMember.region(keys, at, 3))
                                    .toList();
                    stream.onNext(SyncMessages.of(some).setStartIndex(from).build());
                }
            });
            return new StreamObserver<>() {
                @Override
                public void onNext(SyncRegionRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    /** A {@link SmallHeapMember}, which is started again if an earlier test has ended it. */
    private static final class Jvm {
        private Process process;
        private int port;

        String url() {
            return "http://127.0.0.1:" + port;
        }

        String run(String command, Path data, String arguments) throws IOException {
            if (process == null || !process.isAlive()) {
                start();
            }
            Writer input = process.outputWriter(UTF_8);
            input.write(command + "\t" + data + "\t" + arguments + "\n");
            input.flush();
            BufferedReader output = process.inputReader(UTF_8);
            StringBuilder log = new StringBuilder();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(SmallHeapMember.RESULT)) {
                    return line.substring(SmallHeapMember.RESULT.length());
                }
                log.append('\n').append(line);
            }
            stop();
            throw new AssertionError("the member exited at '" + command + " " + data + "':" + log);
        }

        private void start() throws IOException {
            port = Ports.address().getPort();
            process =
                    new ProcessBuilder(
                                    System.getProperty("java.home") + "/bin/java",
                                    HEAP,
                                    "-XX:+UseG1GC",
                                    "-XX:TieredStopAtLevel=1",
                                    "-XX:+ExitOnOutOfMemoryError",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    SmallHeapMember.class.getName(),
                                    Integer.toString(port))
                            .redirectErrorStream(true)
                            .start();
        }

        void stop() {
            if (process != null) {
                process.destroyForcibly();
                process = null;
            }
        }
    }
}
