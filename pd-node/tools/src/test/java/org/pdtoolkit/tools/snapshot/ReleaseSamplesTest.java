package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.SchedulerList;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.JsonTree;

/** Moves the records of each release to pd-node and back. {@code MigrateGuideTest} saves them. */
class ReleaseSamplesTest {
    private static final Path SAMPLES = Path.of("src/test/testdata/releases");
    private static final KeyPath KEYS = new KeyPath(7);

    static List<String> versions() throws IOException {
        try (Stream<Path> files = Files.list(SAMPLES)) {
            return files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everySupportedReleaseHasASample() throws IOException {
        assertEquals(
                PdRelease.SUPPORTED,
                versions().stream()
                        .map(version ->
                                PdRelease.parse(version)
                                        .flatMap(PdRelease::newestPatch)
                                        .orElseThrow())
                        .distinct()
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("versions")
    void schedulersAndSettingsSurviveBothMoves(String version, @TempDir Path directory)
            throws IOException {
        Map<String, Bytes> original = new TreeMap<>();
        for (String line : Files.readAllLines(SAMPLES.resolve(version + ".txt"))) {
            String[] record =
                    line.replace("witness-interval\":\"1h", "witness-interval\":\"2h")
                            .split(" ", 2);
            // Releases 7.1 and 8.1 store 127 after their first leader change.
            original.put(
                    record[0], Bytes.utf8(record[1].replace("by-digit\":3", "by-digit\":127")));
        }
        StoredMeta meta = Snapshots.decode(new Snapshots(directory).save(List.of())).meta;
        List<String> warnings = new ArrayList<>();
        List<Schedulers.Entry> listed = config(original).get(ScheduleRows.SCHEDULERS_V2);
        assertEquals(
                PdRelease.parse(version).orElseThrow().defaultSchedulers().stream()
                        .sorted()
                        .toList(),
                listed.stream()
                        .map(Schedulers.Entry::type)
                        .filter(type -> !type.matches("label|scatter-range"))
                        .sorted()
                        .toList());

        Map<String, Bytes> moved =
                translate(original, new FromPdServer(Map.of(), warnings::add), meta);

        RecordCheck check = new RecordCheck();
        moved.forEach((path, value) -> check.add(KEYS.of(path), value));
        assertEquals(List.of(), check.problems(KEYS, 0));
        assertEquals(
                listed,
                SchedulerList.of(config(moved)).stream()
                        .filter(entry -> !entry.disabled())
                        .toList());
        assertEquals(version, moved.get(KeyPath.MOVED_FROM).toUtf8());
        assertTrue(moved.containsKey("scheduler_config/scatter-range-scheduler-t1"));
        assertEquals("2h0m0s", schedule(moved).get("switch-witness-interval"));

        // pd-node stores no scheduler's name.
        moved.replaceAll((path, value) ->
                Bytes.utf8(value.toUtf8().replaceFirst("\"name\":\"[a-z-]+-scheduler\",", "")));
        Map<String, Bytes> returned =
                translate(moved, new ToPdServer(Optional.empty(), warnings::add), meta);

        assertEquals(List.of(), warnings);
        assertEquals(
                version.matches("v[78][.]1[.].*"),
                returned.get(KeyPath.CONFIG).toUtf8().contains("trace-region-flow"));
        assertEquals(original.keySet(), returned.keySet());
        original.forEach((path, value) -> {
            if (path.startsWith(KeyPath.SCHEDULER_CONFIGS)) {
                assertEquals(JsonTree.parse(value), JsonTree.parse(returned.get(path)), path);
            }
        });
        assertEquals(listed, config(returned).get(ScheduleRows.SCHEDULERS_V2));
        for (String name : List.of("switch-witness-interval", "swtich-witness-interval")) {
            assertEquals(schedule(original).get(name), schedule(returned).get(name), name);
        }
    }

    private static ConfigDocument config(Map<String, Bytes> records) {
        return ConfigDocument.of(records.get(KeyPath.CONFIG));
    }

    private static Map<?, ?> schedule(Map<String, Bytes> records) {
        return (Map<?, ?>) config(records).section("schedule");
    }

    private static Map<String, Bytes> translate(
            Map<String, Bytes> stored, TranslatingSink.Translation translation, StoredMeta meta) {
        PdRecords records = new PdRecords();
        records.observe(new KeyValue(KeyPath.CLUSTER_ID, Bytes.ofLong(7), 1, 1, 1, 0));
        stored.forEach(
                (path, value) -> records.observe(new KeyValue(KEYS.of(path), value, 1, 1, 1, 0)));
        translation.apply(records, meta);
        Map<String, Bytes> result = new TreeMap<>(stored);
        for (KeyValue change : records.changes(2)) {
            result.compute(
                    KEYS.path(change.key()),
                    (path, old) -> change.version() == 0 ? null : change.value());
        }
        return result;
    }
}
