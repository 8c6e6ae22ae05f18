package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.tck.FileDamage;

/**
 * Damages each file of a data directory in each way, on both backends. A member must then have all
 * acknowledged keys, or refuse the directory by the file's name, change nothing, and agree with the
 * offline commands.
 */
@Tag("slow")
class DamageMatrixTest {
    private static final int KEYS = 40;
    private static final long COMPACTS = 12;
    private static final long NEVER_COMPACTS = 10_000;

    /** The member's state when the damage happens. */
    private enum Moment {
        STOPPED(COMPACTS),
        KILLED(COMPACTS),
        /** Killed before the first compaction, so that the state may be far behind the log. */
        KILLED_EARLY(NEVER_COMPACTS),
        RUNNING(COMPACTS);

        final long snapshotCount;

        Moment(long snapshotCount) {
            this.snapshotCount = snapshotCount;
        }
    }

    private interface Damage {
        void apply(Path file, Path older) throws IOException;
    }

    /** A directory after all writes, and a copy of it from halfway through them. */
    private record Sample(String backend, Moment moment, Path current, Path older) {}

    @TempDir private Path folder;

    private static Map<String, Damage> damages() {
        Map<String, Damage> damages = new LinkedHashMap<>();
        for (FileDamage damage : FileDamage.values()) {
            damages.put(damage.name(), (file, older) -> damage.apply(file));
        }
        damages.put(
                "OLDER_COPY_WRITTEN_OVER",
                (file, older) -> Files.write(file, Files.readAllBytes(older)));
        damages.put(
                "OLDER_COPY_IN_ITS_PLACE",
                (file, older) -> Files.copy(older, file, StandardCopyOption.REPLACE_EXISTING));
        return damages;
    }

    @TestFactory
    List<DynamicTest> allDataOrARefusal() throws Exception {
        List<DynamicTest> cases = new ArrayList<>();
        for (String backend : List.of("file", "h2")) {
            for (Moment moment : Moment.values()) {
                addCases(sample(backend, moment), cases);
            }
        }
        System.out.println("damage matrix: " + cases.size() + " cases");
        return cases;
    }

    private void addCases(Sample sample, List<DynamicTest> cases) throws IOException {
        for (String file : contents(sample.current()).keySet()) {
            Path older = sample.older().resolve(file);
            for (Map.Entry<String, Damage> damage : damages().entrySet()) {
                if (!damage.getKey().startsWith("OLDER") || Files.exists(older)) {
                    Change change = data -> damage.getValue().apply(data.resolve(file), older);
                    cases.add(testCase(sample, file, damage.getKey(), change));
                }
            }
        }
        // All files of the log, or of the state, at once.
        for (String part : List.of("log", "state")) {
            Change replace =
                    data -> {
                        delete(data, part);
                        copy(sample.older(), data, part);
                    };
            cases.add(testCase(sample, part, "ALL_DELETED", data -> delete(data, part)));
            cases.add(testCase(sample, part, "ALL_OLDER_COPIES", replace));
        }
    }

    private DynamicTest testCase(Sample sample, String file, String damage, Change change) {
        return DynamicTest.dynamicTest(
                String.join(" ", sample.backend(), sample.moment().name(), file, damage),
                () -> run(sample, file, !damage.startsWith("FLIPPED"), change));
    }

    private Sample sample(String backend, Moment moment) throws Exception {
        Path home = folder.resolve(backend + "-" + moment);
        Path live = home.resolve("live");
        Sample sample = new Sample(backend, moment, home.resolve("current"), home.resolve("older"));
        write(sample, live, 0, sample.older());
        // A follower keeps the snapshot that it has last received.
        try (Storage storage = StorageChoice.of(backend).open(live)) {
            try (SnapshotStore.Writer snapshot = storage.snapshots().create(1, 1)) {
                snapshot.stream().write(SoleMember.value(0).toArray());
                snapshot.publish();
            }
        }
        write(sample, live, KEYS / 2, sample.current());
        return sample;
    }

    /** Writes half of the keys, and copies the directory as a kill or a stop would leave it. */
    private static void write(Sample sample, Path live, int from, Path copy) throws Exception {
        boolean killed = sample.moment() == Moment.KILLED || sample.moment() == Moment.KILLED_EARLY;
        try (SoleMember member = start(sample, live)) {
            for (int i = from; i < from + KEYS / 2; i++) {
                assertTrue(member.put(i));
                member.runtime()
                        .regionStore()
                        .write(List.of(new RegionStore.Write(i, SoleMember.key(i))));
            }
            member.awaitReady();
            member.awaitCheck();
            if (killed) {
                copy(live, copy, "");
            }
        }
        if (!killed) {
            copy(live, copy, "");
        }
    }

    private static SoleMember start(Sample sample, Path data) throws IOException {
        return new SoleMember(data, sample.backend(), sample.moment().snapshotCount, false);
    }

    private interface Change {
        void apply(Path data) throws IOException;
    }

    /**
     * @param visible whether a running member can notice the change without reading the whole file
     */
    private void run(Sample sample, String file, boolean visible, Change change) throws Exception {
        Path data = folder.resolve("data");
        Directories.deleteAll(data);
        copy(sample.current(), data, "");
        int acknowledged = KEYS;
        if (sample.moment() == Moment.RUNNING) {
            acknowledged += damageWhileRunning(sample, data, file, visible, change);
        } else {
            change.apply(data);
        }
        Map<String, Bytes> before = contents(data);
        Tool.Result verdict = Tool.run("verify", data);
        assertEquals(before, contents(data), "verify has changed the directory");
        if (verdict.code() == ExitCode.OK.number()) {
            try (SoleMember member = start(sample, data)) {
                assertEquals(acknowledged, member.countKeys(acknowledged), "keys that are left");
            }
            return;
        }
        assertEquals(ExitCode.DAMAGED.number(), verdict.code(), verdict.err());
        assertFalse(file.startsWith("regions"), "the regions are a cache: " + verdict.err());
        String refusal =
                assertThrows(StorageException.Corrupt.class, () -> start(sample, data).close())
                        .getMessage();
        assertTrue(verdict.err().contains(refusal), refusal + " differs from " + verdict.err());
        assertNames(data, file, refusal);
        assertEquals(verdict.code(), Tool.run("inspect", data).code());
        assertEquals(verdict.code(), Tool.run("export", data, "-o", "-").code());
        assertEquals(before, contents(data), "a refusal has changed the directory");
    }

    /** Returns the number of further keys that the member has acknowledged. */
    private static int damageWhileRunning(
            Sample sample, Path data, String file, boolean visible, Change change)
            throws Exception {
        try (SoleMember member = start(sample, data)) {
            member.awaitReady();
            member.awaitCheck();
            Map<String, Bytes> before = contents(data);
            change.apply(data);
            boolean changed = !before.equals(contents(data));
            member.awaitCheck();
            boolean accepted = member.put(KEYS);
            Optional<String> damage = member.damage();
            assertEquals(damage.isEmpty(), accepted, "acknowledged with the damage " + damage);
            damage.ifPresent(cause -> assertNames(data, file, cause));
            if (file.startsWith("regions")) {
                assertEquals(Optional.empty(), damage, "the regions are a cache");
            } else if (visible && changed && (file.startsWith("log") || file.startsWith("state"))) {
                assertTrue(damage.isPresent(), "the member has not noticed the damage");
                assertFalse(member.runtime().consensus().leading());
            }
            return accepted ? 1 : 0;
        }
    }

    /** The name of a deleted file may be unknown, and a journal belongs to its block file. */
    private static void assertNames(Path data, String file, String message) {
        Path path = data.resolve(file.replace(".journal", ""));
        Path named = Files.exists(path) || path.getParent().equals(data) ? path : path.getParent();
        assertTrue(message.contains(named.toString()), file + " is not named in: " + message);
    }

    private static Map<String, Bytes> contents(Path directory) throws IOException {
        Map<String, Bytes> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(
                        directory.relativize(file).toString(),
                        Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    static void copy(Path from, Path to, String prefix) throws IOException {
        for (Map.Entry<String, Bytes> file : contents(from).entrySet()) {
            if (file.getKey().startsWith(prefix)) {
                Files.createDirectories(to.resolve(file.getKey()).getParent());
                Files.write(to.resolve(file.getKey()), file.getValue().toArray());
            }
        }
    }

    private static void delete(Path directory, String prefix) throws IOException {
        for (String file : contents(directory).keySet()) {
            if (file.startsWith(prefix)) {
                Files.delete(directory.resolve(file));
            }
        }
    }
}
