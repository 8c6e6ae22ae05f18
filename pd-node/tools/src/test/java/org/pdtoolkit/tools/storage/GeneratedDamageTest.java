package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.pdtoolkit.tools.storage.Tool.block;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.peer.ParserFuzz;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;

/**
 * Runs the offline tools on corrupt data directories, and on exports and snapshots with corrupt
 * content but valid checksums. Each command must succeed or fail with an explanation, never with an
 * internal error. {@code -Dtrials} sets the number of trials.
 */
@Tag("slow")
class GeneratedDamageTest {
    private static final int TRIALS = Integer.getInteger("trials", 25);
    private static final long ALLOCATED_BYTES_MAX = 200 << 20;
    private static final String PEER = "http://127.0.0.1:1";
    private static final int FILE_HEAD_BYTES = ContentFormat.MAGIC.length + Integer.BYTES;

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void dataDirectories(String backend) throws IOException {
        Path original = directory.resolve("original");
        Tool.runOk("import", write("export", export()), "--data-dir", original, "--to", backend);
        ParserFuzz.run(
                TRIALS,
                ALLOCATED_BYTES_MAX,
                random -> {
                    Path copy = directory.resolve("copy");
                    PathUtils.copyDirectory(original, copy);
                    List<Path> files;
                    try (Stream<Path> all = Files.walk(copy)) {
                        files =
                                all.filter(file ->
                                                file.toFile().isFile()
                                                        && file.toFile().length() > 0)
                                        .sorted()
                                        .toList();
                    }
                    Path file = files.get(random.nextInt(files.size()));
                    Files.write(file, ParserFuzz.damage(Files.readAllBytes(file), random));
                    examine(copy);
                });
    }

    @Test
    void exports() throws IOException {
        byte[] export = export();
        ParserFuzz.run(
                TRIALS,
                ALLOCATED_BYTES_MAX,
                random -> {
                    Path target = directory.resolve("imported");
                    Path file = write("export", resealed(export, random));
                    assertExplained(
                            Tool.run(
                                    "import",
                                    file,
                                    "--data-dir",
                                    target,
                                    "--to",
                                    random.nextBoolean() ? "file" : "h2"));
                    examine(target);
                });
    }

    @Test
    void snapshots() throws IOException {
        byte[] snapshot = snapshot();
        ParserFuzz.run(
                TRIALS,
                ALLOCATED_BYTES_MAX,
                random -> {
                    Path file = write("snapshot", withDigest(resealed(snapshot, random)));
                    assertExplained(Tool.snapshot("status", file));
                    Path target = directory.resolve("restored");
                    assertExplained(restore(file, target));
                    examine(target);
                });
    }

    /**
     * Runs the read-only storage commands on a data directory, if it exists, and then deletes the
     * directory.
     */
    private static void examine(Path data) throws IOException {
        if (Files.exists(data)) {
            assertExplained(Tool.run("verify", data));
            assertExplained(Tool.run("inspect", data));
            PathUtils.deleteDirectory(data);
        }
    }

    private static void assertExplained(Tool.Result result) {
        assertFalse(
                result.err().contains("internal error") || result.code() == ExitCode.USAGE.number(),
                result.err());
        assertFalse(result.code() != 0 && (result.err() + result.out()).isBlank(), "no message");
    }

    private static Tool.Result restore(Path snapshot, Path target) {
        return Tool.snapshot(
                "restore",
                snapshot,
                "--name",
                "a",
                "--data-dir",
                target,
                "--initial-cluster",
                "a=" + PEER,
                "--advertise-peer-urls",
                PEER);
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (Storage storage = StorageChoice.of("file").open(directory.resolve("source"))) {
            KvMachine machine = new KvMachine(storage.ordered());
            machine.apply(new AppliedState(1, 1, Bytes.EMPTY), new Command.LeaseGrant(7, 60));
            for (int i = 2; i < 8; i++) {
                Op.Put put = Op.Put.of(Bytes.utf8("k" + i % 3), Bytes.utf8("v"), 7);
                machine.apply(new AppliedState(i, 1, Bytes.EMPTY), new Command.Write(put));
            }
            try (OrderedStore.View view = storage.ordered().view()) {
                SnapshotFormat.write(view, false, content);
            }
        }
        return withDigest(content.toByteArray());
    }

    private static byte[] withDigest(byte[] content) {
        byte[] padded =
                Arrays.copyOf(
                        content,
                        content.length + (-content.length & (SnapshotFormat.UNIT_BYTES - 1)));
        byte[] digest = ContentFormat.sha256().digest(padded);
        return ByteBuffer.allocate(padded.length + digest.length).put(padded).put(digest).array();
    }

    /** Returns the export of a member with a log, keys, a lease and a member list. */
    private byte[] export() throws IOException {
        Path member = directory.resolve("member");
        assertExplained(restore(write("snapshot", snapshot()), member));
        return Tool.runOk("export", member, "--output", "-").data();
    }

    private Path write(String name, byte[] content) throws IOException {
        return Files.write(directory.resolve(name), content);
    }

    /**
     * Corrupts the payload of one block, then recomputes all checksums and the digest so that they
     * remain valid.
     */
    private static byte[] resealed(byte[] stream, SplittableRandom random) {
        ByteBuffer in = ByteBuffer.wrap(stream).position(FILE_HEAD_BYTES);
        List<Byte> types = new ArrayList<>();
        List<byte[]> payloads = new ArrayList<>();
        for (byte type = in.get(); type != ContentFormat.END; type = in.get()) {
            byte[] payload = new byte[in.getInt()];
            in.get(payload).getInt();
            types.add(type);
            payloads.add(payload);
        }
        // Half of the trials corrupt the largest block, which holds the keys.
        int damaged =
                random.nextBoolean()
                        ? random.nextInt(types.size())
                        : types.indexOf((byte) ContentFormat.PAIRS);
        payloads.set(damaged, ParserFuzz.damage(payloads.get(damaged), random));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(stream, 0, FILE_HEAD_BYTES);
        for (int i = 0; i < types.size(); i++) {
            out.writeBytes(block(types.get(i), payloads.get(i)));
        }
        out.writeBytes(
                block((byte) ContentFormat.END, ContentFormat.sha256().digest(out.toByteArray())));
        return out.toByteArray();
    }
}
