package org.pdtoolkit.tools.training;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.snapshot.SnapshotCommand;
import org.pdtoolkit.tools.storage.StorageCommand;

/** Runs the offline tools in one JVM while {@code scripts/class-data} records their classes. */
final class ToolTraining {
    private ToolTraining() {}

    /**
     * Runs the tools.
     *
     * @param args the data directory of a stopped member with the file backend, and an empty
     *     directory for the results
     */
    public static void main(String[] args) throws IOException {
        String data = args[0];
        String export = args[1] + "/export";
        String converted = args[1] + "/converted";
        String snapshot = args[1] + "/snapshot";
        storage("verify", data);
        storage("export", data, "--output", export);
        storage("import", export, "--data-dir", args[1] + "/imported", "--to", "file");
        storage("convert", data, "--to", "h2", "--output", converted);
        storage("inspect", converted);
        save(Path.of(data), Path.of(snapshot));
        snapshot("status", snapshot);
        snapshot(
                "restore",
                snapshot,
                "--data-dir=" + args[1] + "/restored",
                "--name=pd",
                "--initial-cluster=pd=http://127.0.0.1:2380",
                "--advertise-peer-urls=http://127.0.0.1:2380");
    }

    private static void storage(String... args) {
        StorageCommand.run(args, System.in, System.out, System.err);
    }

    private static void snapshot(String... args) {
        SnapshotCommand.run(args, System.in, System.out, System.err);
    }

    private static void save(Path data, Path file) throws IOException {
        MessageDigest digest = ContentFormat.sha256();
        try (Storage storage = StorageChoice.of("file").openUnchanged(data);
                OrderedStore.View view = storage.ordered().view();
                OutputStream out = Files.newOutputStream(file)) {
            SnapshotFormat.write(view, false, new DigestOutputStream(out, digest));
            out.write(digest.digest());
        }
    }
}
