package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.bbolt.BoltWriter;
import org.pdtoolkit.tools.bbolt.EntrySink;
import org.pdtoolkit.wire.mvccpb.KeyValue;

/**
 * Runs every snapshot command on a file that is larger than the heap. {@code -Dsnapshot.mib=N} sets
 * the size of the file.
 */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LargeSnapshotTest {
    private static final int TOOL_SECONDS = 900;

    /** Four records fill a page of 4 KiB. */
    private static final int KEYS = Integer.getInteger("snapshot.mib", 256) * 1_024;

    @TempDir Path directory;
    private int commands;

    @Test
    void theCommandsNeedOnlyASmallHeap() throws IOException {
        Path file = save("etcd.db", out -> BoltWriter.write(out, LargeSnapshotTest::fill));
        String status = run(0, "status", file, "--format=json");
        assertTrue(status.contains("\"totalKey\":" + KEYS + ","), status);

        Path data = directory.resolve("data");
        assertTrue(restore(1, file, data, "file").contains("Use the h2 backend"));
        assertFalse(Files.exists(data) || Files.exists(directory.resolve("data.importing")));
        assertTrue(restore(0, file, data, "h2").contains("may exceed the node's quota"));

        Files.delete(file);
        Path ours;
        try (Storage storage = StorageChoice.of("h2").open(data);
                OrderedStore.View view = storage.ordered().view()) {
            ours = save("ours.db", out -> SnapshotFormat.write(view, false, out));
        }
        run(0, "convert", ours, "--to=etcd", "--output", file);
        String again = run(0, "status", file, "--format=json");
        assertTrue(again.contains("\"revision\":" + (KEYS + 1) + ",\"totalKey\":" + KEYS), again);
    }

    private static void fill(BoltWriter database) throws IOException {
        for (String name :
                List.of(
                        "meta",
                        "lease",
                        "alarm",
                        "auth",
                        "authUsers",
                        "authRoles",
                        "members",
                        "cluster")) {
            database.bucket(Bytes.utf8(name));
        }
        EntrySink history = database.bucket(Bytes.utf8("key"));
        ByteString value = ByteString.copyFrom(new byte[950]);
        for (long revision = 2; revision < KEYS + 2L; revision++) {
            KeyValue record =
                    KeyValue.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key" + revision))
                            .setCreateRevision(revision)
                            .setModRevision(revision)
                            .setVersion(1)
                            .setValue(value)
                            .build();
            byte[] key = ByteBuffer.allocate(17).putLong(revision).put((byte) '_').array();
            history.entry(Bytes.wrap(key), Bytes.wrap(record.toByteArray()));
        }
    }

    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private Path save(String name, Content content) throws IOException {
        Path file = directory.resolve(name);
        MessageDigest digest = ContentFormat.sha256();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
            content.writeTo(new DigestOutputStream(out, digest));
            out.write(digest.digest());
        }
        return file;
    }

    private String restore(int code, Path file, Path data, String backend) {
        String url = "http://127.0.0.1:21001";
        return run(
                code,
                "restore",
                file,
                "--data-dir",
                data,
                "--storage",
                backend,
                "--name=pd1",
                "--initial-cluster=pd1=" + url,
                "--advertise-peer-urls=" + url);
    }

    private String run(int code, Object... words) {
        List<String> arguments = new ArrayList<>(List.of("snapshot"));
        List.of(words).forEach(word -> arguments.add(word.toString()));
        Path log = directory.resolve("log" + ++commands);
        try (NodeProcess tool = new NodeProcess("tool", arguments, log, List.of("-Xmx128m"))) {
            tool.start();
            assertEquals(code, tool.await(TOOL_SECONDS), tool.output());
            return tool.output();
        }
    }
}
