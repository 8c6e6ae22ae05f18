package org.pdtoolkit.tools.bbolt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;

class BoltFileTest {
    private static final int PAGE = 4_096;
    private static final Bytes BUCKET = Bytes.utf8("b");

    @TempDir Path directory;

    /** Long keys give deep trees, and every count ends the levels at a different point. */
    @ParameterizedTest
    @CsvSource({"8, 0", "8, 9000", "900, 100", "5000, 10"})
    void treesOfEverySizeAreReadBack(int keyBytes, int valueBytesMax) throws IOException {
        Random random = new Random(keyBytes + valueBytesMax);
        Map<Bytes, Bytes> entries = new TreeMap<>();
        for (int count = 0; count < 60; count++) {
            byte[] file = write(entries);
            assertEquals(entries, read(file));
            assertBranchesHaveTwoChildren(file);
            entries.put(bytes(random, keyBytes), bytes(random, random.nextInt(valueBytesMax + 1)));
        }
    }

    @Test
    void aCycleIsRefused() throws IOException {
        Random random = new Random(1);
        byte[] file = write(Map.of(bytes(random, 8), bytes(random, 8)));
        ByteBuffer leaf = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        leaf.putShort(3 * PAGE + 8, BoltFormat.BRANCH);
        leaf.putInt(3 * PAGE + 16, 16).putInt(3 * PAGE + 20, 8).putLong(3 * PAGE + 24, 3);
        assertEquals(
                "page 3 of bucket b is part of a cycle",
                assertThrows(BoltFormatException.class, () -> read(file)).getMessage());
    }

    @Test
    void unorderedKeysAndChangingContentAreNotWritten() {
        OutputStream out = OutputStream.nullOutputStream();
        BoltWriter.Content unordered =
                writer -> {
                    EntrySink bucket = writer.bucket(BUCKET);
                    bucket.entry(Bytes.ofLong(2), Bytes.EMPTY);
                    bucket.entry(Bytes.ofLong(1), Bytes.EMPTY);
                };
        assertThrows(IOException.class, () -> BoltWriter.write(out, unordered));
        AtomicInteger size = new AtomicInteger();
        BoltWriter.Content growing =
                writer ->
                        writer.bucket(BUCKET)
                                .entry(BUCKET, Bytes.wrap(new byte[size.addAndGet(PAGE)]));
        assertThrows(IOException.class, () -> BoltWriter.write(out, growing));
    }

    private static void assertBranchesHaveTwoChildren(byte[] file) {
        ByteBuffer pages = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < file.length; at += PAGE * (1 + pages.getInt(at + 12))) {
            assertEquals(at / PAGE, pages.getLong(at));
            assertTrue(pages.getShort(at + 8) != BoltFormat.BRANCH || pages.getShort(at + 10) >= 2);
        }
    }

    private static Bytes bytes(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static byte[] write(Map<Bytes, Bytes> entries) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BoltWriter.write(
                out,
                writer -> {
                    EntrySink bucket = writer.bucket(BUCKET);
                    for (Map.Entry<Bytes, Bytes> entry : entries.entrySet()) {
                        bucket.entry(entry.getKey(), entry.getValue());
                    }
                });
        return out.toByteArray();
    }

    private Map<Bytes, Bytes> read(byte[] file) throws IOException {
        Path path = directory.resolve("db");
        Files.deleteIfExists(path);
        try (FileChannel channel = FileChannel.open(Files.write(path, file))) {
            BoltReader reader = new BoltReader(channel, file.length);
            assertEquals(List.of(BUCKET), reader.buckets());
            Map<Bytes, Bytes> entries = new TreeMap<>();
            reader.scan(BUCKET, entries::put);
            return entries;
        }
    }
}
