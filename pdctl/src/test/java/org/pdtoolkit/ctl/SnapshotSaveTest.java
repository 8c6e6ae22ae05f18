package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests that {@code snapshot save} saves a current, verified snapshot or changes nothing. */
class SnapshotSaveTest {
    private static final int BLOB_BYTES = 32 << 10;

    private final EtcdServer member = member(7, true);
    private final byte[] snapshot = snapshot(4 * BLOB_BYTES);
    @TempDir Path directory;
    private Path file;

    @BeforeEach
    void writeOldFile() throws IOException {
        file = Files.writeString(directory.resolve("pd.snapshot"), "old");
        member.on("Snapshot", call -> stream(call, snapshot));
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    static EtcdServer member(long revision, boolean quorum) {
        return new EtcdServer()
                .on("Status", call -> call.reply(proto(1, proto(3, revision))))
                .on(
                        "Range",
                        call -> {
                            if (quorum) {
                                call.reply(proto(1, proto(3, revision)));
                            } else {
                                call.end(14, "etcdserver: request timed out");
                            }
                        });
    }

    static byte[] snapshot(int bytes) {
        byte[] all = new byte[bytes + 32];
        new Random(bytes).nextBytes(all);
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            sha256.update(all, 0, bytes);
            System.arraycopy(sha256.digest(), 0, all, bytes, 32);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
        return all;
    }

    static void stream(EtcdServer.Call call, byte[] bytes) throws IOException {
        for (int from = 0; from < bytes.length; from += BLOB_BYTES) {
            int to = Math.min(bytes.length, from + BLOB_BYTES);
            call.send(
                    proto(
                            2,
                            Math.max(0, bytes.length - 32 - to),
                            3,
                            Arrays.copyOfRange(bytes, from, to)));
        }
        call.end(0, "");
    }

    private Cli save(String endpoints, String... flags) {
        List<String> words =
                new ArrayList<>(List.of("-u", endpoints, "snapshot", "save", file.toString()));
        words.addAll(List.of(flags));
        return Cli.run(words.toArray(String[]::new));
    }

    private void assertOnlyFileIs(byte[] expected) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(file), files.toList());
        }
        assertArrayEquals(expected, Files.readAllBytes(file));
    }

    private void assertUnchanged() throws IOException {
        assertOnlyFileIs(new byte[] {'o', 'l', 'd'});
    }

    @Test
    void aSnapshotLargerThanTheWindowReplacesTheFile() throws IOException {
        byte[] large = snapshot((20 << 20) + 512);
        member.on("Snapshot", call -> stream(call, large));

        Cli cli = save(member.url(), "-o", "json");

        assertEquals(0, cli.exit(), cli.err());
        assertOnlyFileIs(large);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals("7", Trees.text(Json.parse(cli.out()), "revision"));
    }

    /** Returns the bytes that {@code snapshot save -} writes, and checks its exit code. */
    private byte[] pipe(int exit) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] words = {"-u", member.url(), "snapshot", "save", "-"};
        assertEquals(
                exit,
                Main.run(
                        words,
                        InputStream.nullInputStream(),
                        out,
                        new ByteArrayOutputStream(),
                        Map.of()));
        return out.toByteArray();
    }

    @Test
    void aPipeGetsTheChecksumOnlyIfItMatches() {
        assertArrayEquals(snapshot, pipe(0));
        snapshot[100] ^= 1;
        assertArrayEquals(Arrays.copyOf(snapshot, snapshot.length - 32), pipe(1));
    }

    @Test
    void theSnapshotOfAnEncryptedMemberIsNotSavedUnasked() throws IOException {
        byte[] start = "PDEXPORT\0\0\0\3".getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(start, 0, snapshot, 0, start.length);
        assertEquals(7, save(member.url()).exit());
        assertUnchanged();
        assertTrue(save(member.url(), "--plaintext").err().contains("checksum does not match"));
    }

    @ParameterizedTest
    @CsvSource({
        "flipped bit, 1, checksum does not match",
        "no digest, 1, does not end with a checksum",
        "empty, 1, it has 0 bytes",
        "closed, 4, after 32",
        "error, 1, disk failed",
        "stalled, 5, timed out",
        "too large, 1, is free"
    })
    void aFailedDownloadChangesNothing(String fault, int exit, String message) throws IOException {
        byte[] blob = proto(2, 1 << 20, 3, new byte[BLOB_BYTES]);
        snapshot[100] ^= fault.equals("flipped bit") ? (byte) 1 : (byte) 0;
        member.on(
                "Snapshot",
                call -> {
                    switch (fault) {
                        case "flipped bit" -> stream(call, snapshot);
                        case "no digest" -> stream(call, Arrays.copyOf(snapshot, 4 * BLOB_BYTES));
                        case "empty" -> call.end(0, "");
                        case "too large" -> call.reply(proto(2, 1L << 60, 3, new byte[1]));
                        default -> call.send(blob);
                    }
                    if (fault.equals("error")) {
                        call.end(13, "disk failed");
                    } else if (fault.equals("stalled")) {
                        call.stall();
                    }
                });

        Cli cli = save(member.url(), "--timeout", fault.equals("stalled") ? "1s" : "1m");

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(message), cli.err());
        assertEquals("", cli.out());
        assertUnchanged();
    }

    @Test
    @Tag("slow")
    void aSignalLeavesNoTemporaryFile() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        member.on(
                "Snapshot",
                call -> {
                    call.send(proto(2, 1 << 20, 3, new byte[BLOB_BYTES]));
                    started.countDown();
                    call.stall();
                });
        Process pdctl =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "-u",
                                member.url(),
                                "snapshot",
                                "save",
                                file.toString())
                        .start();
        try {
            assertTrue(started.await(2, TimeUnit.MINUTES));
            pdctl.destroy();
            assertEquals(143, pdctl.waitFor());
        } finally {
            pdctl.destroyForcibly();
        }
        assertUnchanged();
    }

    @Test
    void aMemberWithoutAQuorumIsSkipped() throws IOException {
        try (EtcdServer stale = member(3, false)) {
            Cli cli = save(stale.url() + "," + member.url(), "--allow-stale");

            assertEquals(0, cli.exit(), cli.err());
            assertEquals("", cli.err());
            assertFalse(stale.calls().contains("Snapshot"));
            assertOnlyFileIs(snapshot);
        }
    }

    @Test
    void withoutAQuorumOnlyTheFlagSavesTheNewestData() throws IOException {
        try (EtcdServer older = member(3, false);
                EtcdServer newer = member(5, false)) {
            newer.on("Snapshot", call -> stream(call, snapshot));
            String both = older.url() + "," + newer.url();

            Cli refused = save(both);
            assertEquals(6, refused.exit(), refused.err());
            assertTrue(refused.err().contains("--allow-stale"), refused.err());
            assertUnchanged();

            Cli saved = save(both, "--allow-stale");
            assertTrue(saved.err().contains("may lack writes after revision 5"), saved.err());
            assertOnlyFileIs(snapshot);
        }
    }

    @Test
    void aDryRunWritesNothing() throws IOException {
        Cli cli = save(member.url(), "--dry-run");

        assertTrue(cli.out().startsWith("would save a snapshot from " + member.url()), cli.out());
        assertFalse(member.calls().contains("Snapshot"));
        assertUnchanged();
    }

    @Test
    void aSymbolicLinkIsFollowed() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("latest"), file);

        assertEquals(0, Cli.run("-u", member.url(), "snapshot", "save", link.toString()).exit());
        assertTrue(Files.isSymbolicLink(link));
        Files.delete(link);
        assertOnlyFileIs(snapshot);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "DIR",
                "DIR/new/",
                "DIR/missing/file",
                "DIR/pd.snapshot/file",
                "DIR/a\0"
            })
    void aBadFileNameFailsBeforeAnyRequest(String name) throws IOException {
        Cli cli =
                Cli.run(
                        "-u",
                        member.url(),
                        "snapshot",
                        "save",
                        name.replace("DIR", directory.toString()));

        assertEquals(2, cli.exit(), cli.err());
        assertEquals(List.of(), member.calls());
        assertUnchanged();
    }
}
