package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.tools.storage.Tool;

/**
 * Damages snapshots in etcd's format at random. With its digest, a damaged file is always refused.
 * Without the digest only the pages and records can be checked: damage is refused, or changes the
 * content of at most one record and loses none.
 *
 * <p>{@code -Dmutation.seeds=N} sets the number of mutations of each file.
 */
@Tag("slow")
class SnapshotMutationTest {
    private static final int SEEDS = Integer.getInteger("mutation.seeds", 600);
    private static final int PAGE = 4_096;

    /** Only every so many mutations run the commands, which is slower than decoding. */
    private static final int COMMAND_INTERVAL = 30;

    @TempDir Path directory;

    @Test
    void aConvertedSnapshot() throws IOException {
        Snapshots snapshots = new Snapshots(directory);
        mutateRepeatedly(snapshots.convert(snapshots.save(Snapshots.generate(2))));
    }

    @Test
    void aSnapshotOfPdServer() throws IOException {
        mutateRepeatedly(Snapshots.shared("pd-snapshot.db"));
    }

    private void mutateRepeatedly(Path original) throws IOException {
        Snapshots snapshots = new Snapshots(directory);
        byte[] saved = Files.readAllBytes(original);
        byte[] content = Arrays.copyOf(saved, saved.length - 32);
        List<Object> expected = records(Snapshots.decode(original));
        int refusals = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            byte[] mutated = mutate(content, new Random(seed * 0x9e3779b97f4a7c15L));
            Path file = snapshots.write(mutated);
            boolean refused = false;
            try {
                List<Object> found = records(Snapshots.decode(file));
                assertEquals(expected.size(), found.size(), "records with seed " + seed);
                long changed =
                        IntStream.range(0, found.size())
                                .filter(i -> !found.get(i).equals(expected.get(i)))
                                .count();
                assertTrue(changed <= 1, changed + " records changed with seed " + seed);
            } catch (OfflineException e) {
                refused = true;
                refusals++;
            }
            if (seed % COMMAND_INTERVAL == 0 && !Arrays.equals(mutated, content)) {
                restore(file, refused, seed);
                byte[] withOldDigest = Arrays.copyOf(mutated, mutated.length + 32);
                System.arraycopy(saved, content.length, withOldDigest, mutated.length, 32);
                Files.write(file, withOldDigest);
                assertEquals(3, Tool.snapshot("status", file).code(), "seed " + seed);
                assertRefused(Snapshots.tryRestore(file, directory.resolve("data")), seed);
            }
            Files.delete(file);
        }
        assertTrue(refusals > SEEDS / 4 && refusals < SEEDS, refusals + " refusals");
    }

    /** A restore without the digest must fail cleanly or give a directory that a node loads. */
    private void restore(Path file, boolean undecodable, int seed) throws IOException {
        Path data = directory.resolve("data");
        Tool.Result result = Snapshots.tryRestore(file, data, "--skip-hash-check");
        if (undecodable || result.code() != 0) {
            assertRefused(result, seed);
        } else {
            Snapshots.load(data, machine -> assertTrue(machine.keys() > 0));
            Files.move(data, directory.resolve("restored-" + seed));
        }
    }

    private void assertRefused(Tool.Result result, int seed) {
        assertEquals(3, result.code(), "seed " + seed + ": " + result.err());
        assertFalse(Files.exists(directory.resolve("data")));
        assertFalse(Files.exists(directory.resolve("data.importing")));
    }

    private static List<Object> records(Snapshots.Data data) {
        List<Object> records = new ArrayList<>(data.meta.encode());
        data.changes.stream().filter(change -> !change.key().isEmpty()).forEach(records::add);
        return records;
    }

    private static byte[] mutate(byte[] content, Random random) {
        byte[] bytes = content.clone();
        int pages = bytes.length / PAGE;
        int page = random.nextInt(pages) * PAGE;
        // Page headers and elements are at the start of a page.
        int at = page + random.nextInt(List.of(16, 128, 512, PAGE).get(random.nextInt(4)));
        int[] extremes = {0, 1, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, random.nextInt(pages)};
        switch (random.nextInt(10)) {
            case 0 -> {
                return Arrays.copyOf(bytes, random.nextBoolean() ? at : page);
            }
            case 1 -> Arrays.fill(bytes, page, page + PAGE, (byte) 0);
            case 2 -> System.arraycopy(content, random.nextInt(pages) * PAGE, bytes, page, PAGE);
            case 3, 4 ->
                    ByteBuffer.wrap(bytes)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .putInt(at & ~3, extremes[random.nextInt(extremes.length)]);
            case 5, 6 -> bytes[at] += (byte) (random.nextBoolean() ? 1 : -1);
            default -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        }
        return bytes;
    }
}
