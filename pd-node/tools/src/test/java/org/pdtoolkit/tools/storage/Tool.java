package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.tck.Picture;
import org.pdtoolkit.tools.snapshot.SnapshotCommand;

/** Runs the offline tools in this process and creates data directories for them. */
public final class Tool {
    /** A command's exit code and output. */
    public record Result(int code, byte[] data, String err) {
        public String out() {
            return new String(data, StandardCharsets.UTF_8);
        }

        /** Returns the content digest from the command's output. */
        public String digest() {
            return (out() + err).replaceAll("(?s).*digest ([0-9a-f]{64}).*", "$1");
        }
    }

    private Tool() {}

    public static Result run(Object... words) {
        return runOn(new byte[0], words);
    }

    public static Result runOn(byte[] input, Object... words) {
        return run(StorageCommand::run, input, words);
    }

    /** Runs {@code pd-node snapshot}. */
    public static Result snapshot(Object... words) {
        return snapshotOn(new byte[0], words);
    }

    public static Result snapshotOn(byte[] input, Object... words) {
        return run(SnapshotCommand::run, input, words);
    }

    private interface Main {
        int run(String[] args, InputStream in, PrintStream out, PrintStream err);
    }

    private static Result run(Main main, byte[] input, Object... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code =
                main.run(
                        Arrays.stream(words).map(Object::toString).toArray(String[]::new),
                        new ByteArrayInputStream(input),
                        new PrintStream(out, false, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Result(code, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs a command that must succeed. */
    public static Result runOk(Object... words) {
        Result result = run(words);
        assertEquals(0, result.code(), Arrays.toString(words) + ": " + result.err());
        return result;
    }

    /**
     * Creates a data directory, fills it with {@code content}, and returns a {@link Picture} of the
     * stored data for later comparison.
     */
    static Picture make(String backend, Path directory, Consumer<Storage> content) {
        try (Storage storage = StorageChoice.of(backend).open(directory)) {
            content.accept(storage);
        }
        return picture(backend, directory);
    }

    static Picture picture(String backend, Path directory) {
        try (Storage storage = StorageChoice.of(backend).open(directory)) {
            return Picture.of(storage);
        }
    }

    public static Map<Long, Bytes> regions(String backend, Path directory) {
        Map<Long, Bytes> regions = new TreeMap<>();
        try (Storage storage = StorageChoice.of(backend).open(directory)) {
            storage.regions().load(regions::put);
        }
        return regions;
    }

    static Stream<String> backends() {
        return StorageChoice.available().keySet().stream();
    }

    /** Returns all pairs of source and target backends. */
    static Stream<Map.Entry<String, String>> conversions() {
        return backends().flatMap(from -> backends().map(to -> Map.entry(from, to)));
    }

    /** Returns a block of an export or a snapshot, with its checksum. */
    public static byte[] block(byte type, byte[] payload) {
        ByteBuffer block =
                ByteBuffer.allocate(1 + 2 * Integer.BYTES + payload.length)
                        .put(type)
                        .putInt(payload.length)
                        .put(payload);
        CRC32C crc = new CRC32C();
        crc.update(block.array(), 0, block.position());
        return block.putInt((int) crc.getValue()).array();
    }
}
