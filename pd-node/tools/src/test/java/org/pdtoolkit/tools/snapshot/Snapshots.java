package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.Permission;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.Tool;

/** Creates, converts, restores and decodes snapshot files in one directory. */
record Snapshots(Path directory) {
    static final String PEER_URL = "http://127.0.0.1:21001";

    /** The decoded data of a snapshot. */
    static final class Data implements KvSink {
        final List<KeyValue> changes = new ArrayList<>();
        final List<Integer> subs = new ArrayList<>();
        StoredMeta meta;

        @Override
        public void change(KeyValue change, int sub) {
            changes.add(change);
            subs.add(sub);
        }

        @Override
        public void end(StoredMeta rest) {
            meta = rest;
        }
    }

    /** Returns a file of the shared folder's PD snapshot, or skips the test. */
    static Path shared(String name) {
        Path folder = Path.of("shared", "migration");
        Path here = Path.of("").toAbsolutePath();
        while (here != null && !Files.isDirectory(here.resolve(folder))) {
            here = here.getParent();
        }
        assumeTrue(here != null, "shared folder not found: " + folder);
        return here.resolve(folder).resolve(name);
    }

    static Data decode(Path file) throws IOException {
        Data data = new Data();
        try (SnapshotFile snapshot =
                SnapshotFile.open(file, InputStream.nullInputStream(), DigestCheck.SKIPPED)) {
            snapshot.read(new ContentToKv(data));
        }
        return data;
    }

    /** Returns the content followed by its digest. */
    static byte[] withDigest(byte[] content) {
        return Bytes.wrap(content)
                .concat(Bytes.wrap(ContentFormat.sha256().digest(content)))
                .toArray();
    }

    static Command put(Bytes key, Bytes value) {
        return new Command.Write(Op.Put.of(key, value));
    }

    /** Returns commands with leases, transactions, deletions, a compaction, users and an alarm. */
    static List<Command> generate(long seed) {
        Random random = new Random(seed);
        List<Command> commands = new ArrayList<>();
        long[] leases = {0, 0, 7, -9, Long.MAX_VALUE};
        for (int i = 2; i < leases.length; i++) {
            commands.add(new Command.LeaseGrant(leases[i], 10L * i));
        }
        for (int i = 0; i < 150; i++) {
            byte[] value = new byte[random.nextInt(random.nextInt(30) == 0 ? 20_000 : 60)];
            random.nextBytes(value);
            Bytes key = Bytes.utf8("k" + random.nextInt(40));
            Op put = Op.Put.of(key, Bytes.wrap(value), leases[random.nextInt(leases.length)]);
            Op delete = new Op.Delete(KeyRange.prefix(key), false);
            Op both = Op.Txn.when(List.of(), List.of(put, Op.Put.of(Bytes.utf8("t"), key)));
            commands.add(new Command.Write(List.of(put, put, both, delete).get(random.nextInt(4))));
            if (i == 100 && seed % 3 != 0) {
                commands.add(new Command.Compact(2 + random.nextInt(50)));
            }
        }
        List<AuthChange> auth = new ArrayList<>();
        auth.add(new AuthChange.UserAdd("root", "$2a$04$hash", false));
        auth.add(new AuthChange.UserAdd("zo\u00eb", "", true));
        auth.add(new AuthChange.RoleAdd("r"));
        for (Permission.Access access : Permission.Access.values()) {
            KeyRange range = KeyRange.prefix(Bytes.utf8(access.name()));
            auth.add(new AuthChange.RoleGrant("r", new Permission(range, access)));
        }
        auth.add(new AuthChange.UserGrantRole("zo\u00eb", "r"));
        auth.add(new AuthChange.UserGrantRole("root", "root"));
        auth.add(seed % 2 == 0 ? new AuthChange.Enable() : new AuthChange.Disable());
        auth.forEach(change -> commands.add(new Command.Auth(change)));
        commands.add(new Command.AlarmSet(new Alarm(-5, Alarm.Type.NOSPACE, false)));
        return commands;
    }

    /** Applies the commands to a new store, and saves it as pd-node's Snapshot RPC does. */
    Path save(List<Command> commands) throws IOException {
        Path data = Files.createTempDirectory(directory, "store");
        try (Storage storage = StorageChoice.of("file").open(data)) {
            KvMachine machine = new KvMachine(storage.ordered());
            long index = 0;
            for (Command command : commands) {
                machine.apply(new AppliedState(++index, 1, Bytes.EMPTY), command);
            }
            return save(storage.ordered());
        }
    }

    private Path save(OrderedStore store) throws IOException {
        try (OrderedStore.View view = store.view()) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            SnapshotFormat.write(view, false, content);
            return write(withDigest(content.toByteArray()));
        }
    }

    /** Saves a snapshot of a data directory. */
    Path saveDirectory(Path data) throws IOException {
        try (Storage storage = StorageChoice.of("file").open(data)) {
            return save(storage.ordered());
        }
    }

    Path write(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(directory, "snapshot", ".db"), content);
    }

    Path convert(Path file) throws IOException {
        Path output = write(new byte[0]);
        Tool.Result result = Tool.snapshot("convert", file, "--to", "etcd", "--output", output);
        assertEquals(0, result.code(), result.err());
        return output;
    }

    /** Restores the member pd1 without margins, and returns its data directory. */
    Path restore(Path file, Object... flags) throws IOException {
        Path data = Files.createTempDirectory(directory, "restored");
        Tool.Result result = tryRestore(file, data, flags);
        assertEquals(0, result.code(), result.err());
        return data;
    }

    static Tool.Result tryRestore(Path file, Path data, Object... flags) {
        List<Object> words = new ArrayList<>(List.of("restore", file, "--data-dir", data));
        words.addAll(List.of("--name=pd1", "--initial-cluster=pd1=" + PEER_URL));
        words.addAll(List.of("--advertise-peer-urls=" + PEER_URL));
        words.addAll(List.of("--id-margin=0", "--timestamp-margin=0"));
        words.addAll(List.of(flags));
        return Tool.snapshot(words.toArray());
    }

    /** Loads a data directory as a node does. */
    static void load(Path data, Consumer<KvMachine> check) {
        try (Storage storage = StorageChoice.of("file").open(data)) {
            check.accept(new KvMachine(storage.ordered()));
        }
    }

    /** Returns a lookup of the latest version of a key in a snapshot; null if it does not exist. */
    static Function<Bytes, KeyValue> latest(Data data) {
        return key ->
                data.changes.stream()
                        .filter(change -> change.key().equals(key))
                        .reduce((older, newer) -> newer)
                        .filter(change -> change.version() != 0)
                        .orElse(null);
    }
}
