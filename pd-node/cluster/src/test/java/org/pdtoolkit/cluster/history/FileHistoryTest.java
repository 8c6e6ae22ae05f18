package org.pdtoolkit.cluster.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.cluster.history.HistoryStream.EVENTS;
import static org.pdtoolkit.cluster.history.HistoryStream.HOT_REGIONS;
import static org.pdtoolkit.cluster.history.HistoryStream.REGION_EVENTS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.Coverage.Cause;
import org.pdtoolkit.cluster.history.Coverage.Gap;
import org.pdtoolkit.cluster.history.Coverage.Period;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.storage.encryption.RecordCipher;

/** Runs on real files in virtual time. To open a history without closing the last is a crash. */
class FileHistoryTest {
    private static final long DAY = 86_400_000;
    private static final long START = ManualClock.START;
    private static final long SIZE = 16 << 20;

    private final ManualClock clock = new ManualClock();

    @TempDir Path dataDir;
    private long clusterId = 7;
    private long size = SIZE;
    private volatile LongSupplier free = () -> Long.MAX_VALUE;
    private FileHistory history;

    private record Found(List<Long> times, Coverage coverage) {
        List<Cause> causes() {
            return coverage.gaps().stream().map(Gap::cause).toList();
        }
    }

    @BeforeEach
    void open() {
        history =
                new FileHistory(
                        dataDir,
                        RecordCipher.NONE,
                        new FileHistory.Limits(size, 7 * DAY),
                        () -> clusterId,
                        clock,
                        () -> free.getAsLong());
        history.flush();
    }

    /** Appends a record one second later, and returns its time. */
    private long append(HistoryStream stream, int bytes) {
        clock.pass(1_000);
        history.append(stream, clock.wallMillis(), Bytes.wrap(new byte[bytes]));
        return clock.wallMillis();
    }

    private List<Long> store(HistoryStream stream, int count, int bytes) {
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            times.add(append(stream, bytes));
            history.flush();
        }
        return times;
    }

    private Found scan(HistoryStream stream) {
        List<Long> times = new ArrayList<>();
        Coverage coverage =
                history.scan(stream, 0, Long.MAX_VALUE, (time, at, payload) -> times.add(time));
        return new Found(times, coverage);
    }

    private Path directory() {
        return dataDir.resolve("history").resolve(Long.toString(clusterId));
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory())) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    private long bytesOnDisk(String prefix) throws IOException {
        return files(prefix).stream().mapToLong(file -> file.toFile().length()).sum();
    }

    /** Asserts that exactly the missing records are inside a gap. */
    private static void assertGapsAreExact(List<Long> appended, Found found) {
        for (long time : appended) {
            assertEquals(!found.times().contains(time), inGap(found, time), time + ": " + found);
        }
    }

    private static boolean inGap(Found found, long time) {
        return found.coverage().gaps().stream()
                .anyMatch(gap -> gap.since() <= time && time <= gap.until());
    }

    @Test
    void recordsAndPeriodsSurviveARestart() {
        history.setRecording(true);
        List<Long> times = List.of(append(EVENTS, 10), append(EVENTS, 0));
        history.setRecording(false);
        history.close();
        clock.pass(5_000);
        open();
        history.setRecording(true);
        clock.pass(1_000);
        List<Period> periods =
                List.of(new Period(START, START + 2_000), new Period(START + 7_000, START + 8_000));
        assertEquals(new Found(times, new Coverage(periods, List.of())), scan(EVENTS));
    }

    @Test
    void anEmptyHistoryCreatesNoFiles() {
        clock.pass(DAY);
        history.close();
        assertFalse(Files.exists(dataDir.resolve("history")));
    }

    @Test
    void afterACrashThePeriodEndsBeforeTheLostRecordsAndATornOneIsRemoved() throws IOException {
        history.setRecording(true);
        List<Long> times = store(EVENTS, 2, 10);
        clock.pass(100);
        history.append(EVENTS, clock.wallMillis(), Bytes.utf8("written after the index"));
        times.add(clock.wallMillis());
        history.flush();
        append(EVENTS, 10);
        Files.write(files("events").get(0), new byte[] {0, 0, 0, 9, 1}, StandardOpenOption.APPEND);
        open();
        times.addAll(store(EVENTS, 1, 10));
        Coverage coverage = new Coverage(List.of(new Period(START, START + 2_000)), List.of());
        assertEquals(new Found(times, coverage), scan(EVENTS));
    }

    @Test
    void damageAtAnyByteCostsOneRecordAndTruncationOnlyTheTail() throws IOException {
        List<Long> times = store(EVENTS, 2, 3);
        clock.jump(-1_500);
        times.addAll(store(EVENTS, 2, 3));
        history.close();
        Path file = files("events").get(0);
        byte[] intact = Files.readAllBytes(file);
        int recordBytes = intact.length / times.size();
        for (int at = 0; at < intact.length; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 0x40;
            List<Long> others = new ArrayList<>(times);
            others.remove(at / recordBytes);
            assertDamage(file, damaged, times, others);
            assertDamage(
                    file, Arrays.copyOf(intact, at), times, times.subList(0, at / recordBytes));
        }
    }

    private void assertDamage(Path file, byte[] content, List<Long> all, List<Long> readable)
            throws IOException {
        Files.write(file, content);
        open();
        Found found = scan(EVENTS);
        assertEquals(readable, found.times());
        assertEquals(List.of(Cause.DAMAGED), found.causes());
        all.forEach(time -> assertTrue(readable.contains(time) || inGap(found, time)));
        assertEquals(found, scan(EVENTS));
        assertEquals(1, history.stats().damaged());
    }

    @Test
    void deletedFilesAreGapsAndRecordingContinues() throws IOException {
        List<Long> times = store(EVENTS, 3, 100_000);
        Files.delete(files("events").get(1));
        open();
        assertEquals(List.of(times.get(0), times.get(2)), scan(EVENTS).times());
        for (Path file : files("")) {
            Files.delete(file);
        }
        Files.delete(directory());
        List<Long> later = store(EVENTS, 1, 10);
        times.addAll(later);
        assertEquals(later, scan(EVENTS).times());
        assertGapsAreExact(times, scan(EVENTS));
        assertEquals(bytesOnDisk("events"), history.stats().bytes(EVENTS));
    }

    @Test
    void aDamagedIndexCostsPeriodsButNoRecords() throws IOException {
        history.setRecording(true);
        List<Long> times = store(EVENTS, 3, 10);
        Files.writeString(directory().resolve("index.1"), "torn", StandardOpenOption.WRITE);
        open();
        Coverage older = new Coverage(List.of(new Period(START, START + 2_000)), List.of());
        assertEquals(new Found(times, older), scan(EVENTS));
        Files.writeString(directory().resolve("index.0"), "");
        open();
        assertEquals(new Found(times, new Coverage(List.of(), List.of())), scan(EVENTS));
    }

    @Test
    void aStormStaysWithinItsShareAndEvictsNoOtherStream() throws IOException {
        List<Long> rare = store(EVENTS, 1, 10);
        List<Long> storm = store(REGION_EVENTS, 100, 200_000);
        assertEquals(new Found(rare, new Coverage(List.of(), List.of())), scan(EVENTS));
        assertEquals(List.of(Cause.SIZE_LIMIT), scan(REGION_EVENTS).causes());
        assertGapsAreExact(storm, scan(REGION_EVENTS));
        long used = bytesOnDisk("region-events");
        assertEquals(used, history.stats().bytes(REGION_EVENTS));
        assertTrue(used <= REGION_EVENTS.share(SIZE) && used > REGION_EVENTS.share(SIZE) * 0.8);
        size = SIZE / 2;
        open();
        assertTrue(bytesOnDisk("region-events") <= REGION_EVENTS.share(size));
        assertGapsAreExact(storm, scan(REGION_EVENTS));
    }

    @Test
    void theSharesAddUpToTheSize() {
        assertEquals(100, Stream.of(HistoryStream.values()).mapToLong(s -> s.share(100)).sum());
    }

    @Test
    void recordsExpireAfterTheirStreamsRetention() {
        history.setRetention(HOT_REGIONS, 30 * DAY);
        List<Long> hot = store(HOT_REGIONS, 1, 10);
        List<Long> events = store(EVENTS, 1, 10);
        clock.pass(4 * DAY);
        events.addAll(store(EVENTS, 1, 10));
        history.close();
        open();
        clock.pass(3 * DAY - 1_000);
        assertEquals(events, scan(EVENTS).times());
        clock.pass(1);
        assertEquals(events.subList(1, 2), scan(EVENTS).times());
        assertEquals(List.of(Cause.EXPIRED), scan(EVENTS).causes());
        assertGapsAreExact(events, scan(EVENTS));
        clock.pass(DAY);
        assertEquals(hot, scan(HOT_REGIONS).times(), "kept until the setting is known");
        history.setRetention(HOT_REGIONS, 7 * DAY);
        assertEquals(List.of(), scan(HOT_REGIONS).times());
    }

    @Test
    void aClockJumpExpiresNothingAndIsNotClaimedAsRecorded() {
        history.setRecording(true);
        List<Long> times = store(EVENTS, 1, 10);
        clock.jump(400 * DAY);
        history.flush();
        times.addAll(store(EVENTS, 1, 10));
        clock.jump(-400 * DAY);
        history.flush();
        times.addAll(store(EVENTS, 1, 10));
        List<Period> periods =
                Stream.of(times.get(0), times.get(2), times.get(1))
                        .map(time -> new Period(time - 1_000, time))
                        .toList();
        assertEquals(new Found(times, new Coverage(periods, List.of())), scan(EVENTS));
        clock.pass(7 * DAY + 1);
        List<Long> later = store(EVENTS, 1, 10);
        times.addAll(later);
        assertEquals(later, scan(EVENTS).times(), "the record from the future expires too");
        assertGapsAreExact(times, scan(EVENTS));
    }

    @Test
    void aFillingDiskStopsWritesAndThenGetsSpaceBack() throws IOException {
        List<Long> rare = store(EVENTS, 1, 10);
        List<Long> times = store(REGION_EVENTS, 2, 10);
        free = () -> SegmentDirectory.FREE_BYTES_TO_WRITE - 1;
        times.addAll(store(REGION_EVENTS, 3, 10));
        assertEquals(times.subList(0, 2), scan(REGION_EVENTS).times());
        assertEquals(
                List.of(new Gap(REGION_EVENTS, times.get(2), times.get(4), Cause.DISK_FULL, 3)),
                scan(REGION_EVENTS).coverage().gaps());
        assertEquals(3, history.stats().dropped(REGION_EVENTS, Cause.DISK_FULL));
        free = () -> SegmentDirectory.FREE_BYTES_TO_KEEP - 1;
        history.close();
        assertEquals(List.of(), files("region-events"));
        free = () -> Long.MAX_VALUE;
        open();
        times.addAll(store(REGION_EVENTS, 1, 10));
        assertEquals(times.subList(5, 6), scan(REGION_EVENTS).times());
        assertGapsAreExact(times, scan(REGION_EVENTS));
        assertEquals(rare, scan(EVENTS).times());
    }

    @Test
    void unknownFreeSpaceIsNotAFullDisk() {
        assertEquals(Long.MAX_VALUE, FileHistory.freeBytes(dataDir.resolve("absent")));
        assertTrue(FileHistory.freeBytes(dataDir) <= dataDir.toFile().getTotalSpace());
    }

    @Test
    void failingWritesAreAGapUntilTheDiskWorksAgain() throws IOException {
        Path obstacle = Files.createFile(dataDir.resolve("history"));
        history.setRecording(true);
        List<Long> times = store(EVENTS, 2, 10);
        assertEquals(2, history.stats().dropped(EVENTS, Cause.DISK_ERROR));
        Files.delete(obstacle);
        times.addAll(store(EVENTS, 1, 10));
        open();
        assertEquals(times.subList(2, 3), scan(EVENTS).times());
        assertEquals(List.of(Cause.DISK_ERROR), scan(EVENTS).causes());
        assertGapsAreExact(times, scan(EVENTS));
    }

    @Test
    void aStalledDiskBlocksNoAppendAndOverflowsOnlyTheBusyStream() throws InterruptedException {
        List<Long> times = store(REGION_EVENTS, 1, 10);
        Semaphore stalled = new Semaphore(0);
        Semaphore resumed = new Semaphore(0);
        free =
                () -> {
                    stalled.release();
                    resumed.acquireUninterruptibly();
                    return Long.MAX_VALUE;
                };
        Thread writer = new Thread(history::flush);
        writer.start();
        stalled.acquire();
        for (int i = 0; i < 30; i++) {
            times.add(append(REGION_EVENTS, 200_000));
        }
        long rare = append(EVENTS, 10);
        append(HOT_REGIONS, History.RECORD_BYTES_MAX + 1);
        history.setRecording(true);
        assertEquals(10, history.stats().dropped(REGION_EVENTS, Cause.QUEUE_FULL));
        free = () -> Long.MAX_VALUE;
        resumed.release();
        writer.join();
        assertEquals(List.of(Cause.QUEUE_FULL), scan(REGION_EVENTS).causes());
        assertGapsAreExact(times, scan(REGION_EVENTS));
        assertEquals(List.of(rare), scan(EVENTS).times());
        assertEquals(List.of(Cause.SIZE_LIMIT), scan(HOT_REGIONS).causes());
    }

    @Test
    void anotherClustersFilesAreNeverRead() throws IOException {
        history.setRecording(true);
        store(EVENTS, 2, 10);
        List<Path> foreign = files("");
        Found nothing = new Found(List.of(), new Coverage(List.of(), List.of()));
        clusterId = 0;
        open();
        assertEquals(nothing, scan(EVENTS));
        clusterId = 8;
        assertEquals(nothing, scan(EVENTS));
        Files.createDirectory(directory());
        for (Path file : foreign) {
            Files.copy(file, directory().resolve(file.getFileName()));
        }
        open();
        assertEquals(nothing, scan(EVENTS));
        clusterId = 7;
        open();
        assertEquals(2, scan(EVENTS).times().size());
    }

    @Test
    void aSizeOfZeroRecordsAndClaimsNothing() {
        size = 0;
        open();
        history.setRecording(true);
        store(EVENTS, 2, 10);
        assertEquals(new Found(List.of(), new Coverage(List.of(), List.of())), scan(EVENTS));
        assertFalse(Files.exists(dataDir.resolve("history")));
    }

    @Test
    void theIndexIsBoundedAndForgetsNoGap() {
        HistoryIndex index = new HistoryIndex();
        for (long time = 0; time < 20_000; time += 10) {
            index.add(new Period(time, time + 1));
            index.add(new Gap(EVENTS, time, time, Cause.QUEUE_FULL, 1), 0);
        }
        assertEquals(HistoryIndex.PERIODS_MAX, index.periods().size());
        assertEquals(HistoryIndex.GAPS_MAX, index.gaps().size());
        assertEquals(2_000, index.gaps().stream().mapToLong(Gap::records).sum());
    }
}
