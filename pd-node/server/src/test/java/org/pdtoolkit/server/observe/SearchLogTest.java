package org.pdtoolkit.server.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.pdapi.grpc.diagnostics.DiagnosticsService;
import org.pdtoolkit.pdapi.grpc.diagnostics.RecentLog;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.diagnosticspb.DiagnosticsGrpc;
import org.pdtoolkit.wire.diagnosticspb.LogLevel;
import org.pdtoolkit.wire.diagnosticspb.LogMessage;
import org.pdtoolkit.wire.diagnosticspb.SearchLogRequest;
import org.pdtoolkit.wire.diagnosticspb.SearchLogResponse;

/** Searches files that {@link LineLayout} wrote, through the gRPC service. */
class SearchLogTest {
    private static final int SEARCHES_MAX = 16;

    @TempDir private Path folder;

    private DiagnosticsService service;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        start(Optional.of(folder.resolve("pd.log")));
    }

    private void start(Optional<Path> file) throws IOException {
        String name = InProcessServerBuilder.generateName();
        service = new DiagnosticsService(file, Logging.RECENT);
        server = InProcessServerBuilder.forName(name).directExecutor().addService(service).build();
        server.start();
        channel = InProcessChannelBuilder.forName(name).build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        service.close();
    }

    private static String line(boolean json, long millis, Level level, String text, Error thrown) {
        return new LineLayout(json, false)
                .toSerializable(
                        Log4jLogEvent.newBuilder()
                                .setTimeMillis(millis)
                                .setLevel(level)
                                .setLoggerName("Some")
                                .setThreadName("main")
                                .setMessage(new SimpleMessage(text))
                                .setThrown(thrown)
                                .build());
    }

    /** Writes one entry for each millisecond from {@code first} to {@code last}. */
    private void write(String name, int first, int last, String text) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int millis = first; millis <= last; millis++) {
            lines.append(line(false, millis, Level.INFO, text, null));
        }
        Files.writeString(folder.resolve(name), lines);
    }

    private static SearchLogRequest.Builder request() {
        return SearchLogRequest.newBuilder();
    }

    private Iterator<SearchLogResponse> open(SearchLogRequest.Builder request) {
        return DiagnosticsGrpc.newBlockingStub(channel).searchLog(request.build());
    }

    private List<LogMessage> search(SearchLogRequest.Builder request) {
        return drain(open(request));
    }

    private static List<LogMessage> drain(Iterator<SearchLogResponse> responses) {
        List<LogMessage> found = new ArrayList<>();
        responses.forEachRemaining(response -> {
            assertTrue(response.getMessagesCount() > 0, "TiDB stops at an empty response");
            assertTrue(response.getSerializedSize() < 4 << 20, "too large for TiDB");
            found.addAll(response.getMessagesList());
        });
        return found;
    }

    private static void assertTimes(int first, int last, List<LogMessage> found) {
        assertEquals(
                IntStream.rangeClosed(first, last).asLongStream().boxed().toList(),
                found.stream().map(LogMessage::getTime).toList());
    }

    @Test
    void searchesTheNewestEntriesInMemoryWithoutALogFile() throws IOException {
        stop();
        start(Optional.empty());
        Logging.start(new LogSettings(Level.ERROR, true, true, null, 0, 0, 0));
        LogManager.getLogger("org.pdtoolkit.Some").error("to the journal");
        Logging.start(new LogSettings(Level.ERROR, false, false, null, 0, 0, 0));
        assertEquals(1, search(request().addPatterns("msg=.to the journal")).size());

        int last = RecentLog.BYTES_MAX / 1_000;
        int length = 0;
        for (int millis = 1; millis <= last; millis++) {
            String entry = line(false, millis, Level.INFO, "x".repeat(2_000), null);
            length = entry.length();
            Logging.RECENT.add(entry.getBytes(StandardCharsets.UTF_8));
        }
        List<LogMessage> kept = search(request().setEndTime(last));
        assertTimes(last - kept.size() + 1, last, kept);
        // Threads of other tests may log meanwhile, and take a part of the space.
        long bytes = (long) kept.size() * length;
        assertTrue(bytes > RecentLog.BYTES_MAX / 2 && bytes <= RecentLog.BYTES_MAX, "" + bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filtersByLevelAndByAllPatterns(boolean json) throws IOException {
        List<Level> levels =
                List.of(Level.DEBUG, Level.INFO, Level.WARN, Level.TRACE, Level.FATAL, Level.ERROR);
        StringBuilder lines = new StringBuilder();
        for (int i = 1; i <= levels.size(); i++) {
            lines.append(line(json, i, levels.get(i - 1), "größe " + i, null));
        }
        Files.writeString(folder.resolve("pd.log"), lines);

        for (int i = 1; i <= levels.size(); i++) {
            assertTimes(i, i, search(request().addLevelsValue(i)));
        }
        assertTimes(2, 3, search(request().addLevels(LogLevel.Info).addLevels(LogLevel.Warn)));
        assertTimes(3, 4, search(request().addPatterns("ße [1-4]").addPatterns("(?i)E [3-6]")));
        assertEquals(List.of(), search(request().addPatterns("absent")));
        assertEquals(List.of(), search(request().addLevelsValue(34)));
        assertEquals(
                json
                        ? "{\"logger\":\"Some\",\"thread\":\"main\",\"msg\":\"größe 1\"}"
                        : "logger=Some thread=main msg=\"größe 1\"",
                search(request()).get(0).getMessage());
    }

    @Test
    void aStackFrameHasTheTimeAndLevelOfItsEntry() throws IOException {
        String entry = line(false, 7, Level.ERROR, "failed", new AssertionError("why"));
        Files.writeString(folder.resolve("pd.log"), "not an entry\n" + entry);

        List<LogMessage> frames = search(request().addPatterns("^at .*aStackFrameHas"));
        assertTimes(7, 7, frames);
        assertEquals(LogLevel.Error, frames.get(0).getLevel());
        assertEquals(entry.lines().count(), search(request()).size());
    }

    @Test
    void readsRotatedFilesInTimeOrderAndNoOtherFiles() throws IOException {
        write("pd.log.2", 1, 10, "a");
        write("pd.log.10", 11, 20, "a");
        write("pd.log.1", 21, 30, "a");
        write("pd.log", 31, 40, "a");
        write("pd.log.3", 1, 0, "empty");
        for (String other : List.of("pd_stderr.log", "pd.log.key", "pd-2.log", "xpd.log")) {
            write(other, 15, 16, "other");
        }
        Files.createDirectory(folder.resolve("pd.log.4"));

        assertTimes(1, 40, search(request()));
        for (int start = 1; start <= 40; start += 3) {
            for (int end = start; end <= 40; end += 5) {
                assertTimes(start, end, search(request().setStartTime(start).setEndTime(end)));
            }
        }
    }

    @Test
    void readsWhatPdServerLoggedBeforeAMigration() throws IOException {
        Files.writeString(
                folder.resolve("pd-2026-01-02T03-04-05.678.log"),
                "[2026/01/02 08:00:00.001 +08:00] [WARN] [a.go:1] [\"old\"] [id=1]\n");
        long millis = Instant.parse("2026-01-02T00:00:00.001Z").toEpochMilli();
        Files.writeString(
                folder.resolve("pd.log"),
                "[2026/01/02 00:00:00.002 +00:00] [INFO] [a.go:2] [exit]\n"
                        + line(false, millis + 2, Level.INFO, "new", null));

        List<LogMessage> found = search(request());
        assertEquals(
                List.of(millis, millis + 1, millis + 2),
                found.stream().map(LogMessage::getTime).toList());
        assertEquals(LogLevel.Warn, found.get(0).getLevel());
        assertEquals("[a.go:1] [\"old\"] [id=1]", found.get(0).getMessage());
    }

    @Test
    void truncatesLongLinesAndSplitsLargeResults() throws IOException {
        write("pd.log", 1, 70, "x".repeat(70_000));
        List<LogMessage> found = search(request());
        assertTimes(1, 70, found);
        assertTrue(found.stream().allMatch(each -> each.getMessage().length() < 64 << 10));
    }

    @Test
    void aRotationDuringTheSearchLosesNoLine() throws IOException {
        write("pd.log.1", 1, 5_000, "a");
        write("pd.log", 5_001, 5_100, "a");
        Iterator<SearchLogResponse> responses = open(request());
        assertTimes(1, 1_024, responses.next().getMessagesList());

        Files.delete(folder.resolve("pd.log.1"));
        Files.move(folder.resolve("pd.log"), folder.resolve("pd.log.1"));
        write("pd.log", 5_101, 5_200, "a");
        assertTimes(1_025, 5_100, drain(responses));
    }

    @Test
    void stalledSearchesAreLimitedAndFreeTheirSlotsWhenCancelled() throws Exception {
        write("pd.log", 1, 5_000, "a");
        try (Context.CancellableContext stalled = Context.current().withCancellation()) {
            for (int i = 1; i < SEARCHES_MAX; i++) {
                assertTrue(stalled.call(() -> open(request())).hasNext());
            }
            assertTimes(1, 5_000, search(request()));
            assertTrue(stalled.call(() -> open(request())).hasNext());
            assertFails(Status.Code.RESOURCE_EXHAUSTED, "retry later", request());
        }
        assertTimes(
                1,
                1,
                Await.success(
                        "a free slot",
                        () -> search(request().setEndTime(1)),
                        e -> Status.fromThrowable(e).getCode() == Status.Code.RESOURCE_EXHAUSTED));
    }

    @Test
    void rejectsBadPatternsWithoutKeepingTheirSlots() throws IOException {
        write("pd.log", 1, 1, "a".repeat(100));
        Status.Code invalid = Status.Code.INVALID_ARGUMENT;
        for (int i = 0; i <= SEARCHES_MAX; i++) {
            assertFails(invalid, "missing closing )", request().addPatterns("("));
        }
        assertFails(invalid, "too large", request().addPatterns("((a{100}){100}){100}"));
        assertFails(invalid, "at most 32", request().addAllPatterns(Collections.nCopies(33, "a")));
        // A backtracking matcher would not finish.
        assertEquals(List.of(), search(request().addPatterns("(a+)+(a+)+b")));
    }

    private void assertFails(Status.Code code, String text, SearchLogRequest.Builder request) {
        Status status =
                assertThrows(StatusRuntimeException.class, () -> search(request)).getStatus();
        assertEquals(code, status.getCode());
        assertTrue(status.getDescription().contains(text), status.toString());
    }
}
