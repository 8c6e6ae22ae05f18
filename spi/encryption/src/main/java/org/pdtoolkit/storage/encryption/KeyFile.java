package org.pdtoolkit.storage.encryption;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The file {@code ENCRYPTION} of an encrypted data directory.
 *
 * <pre>
 * 0          8                  68                    size - 4
 * +----------+------------------+---------------------+--------+
 * | PDCRYPT1 | wrapped data key | master key's source | crc32c |
 * +----------+------------------+---------------------+--------+
 * </pre>
 *
 * <p>The checksum distinguishes damage from a wrong master key. The file is replaced atomically.
 *
 * @param source where the master key was read from, in UTF-8
 */
record KeyFile(Bytes wrapped, String source) {
    private static final byte[] MAGIC = "PDCRYPT1".getBytes(StandardCharsets.US_ASCII);
    private static final int SOURCE = 68;
    private static final int BYTES_MAX = 8192;

    static KeyFile of(byte[] dataKey, MasterKey master) {
        return new KeyFile(Bytes.wrap(master.wrap(dataKey, MAGIC)), master.source());
    }

    /**
     * Returns a directory's file, if it exists.
     *
     * @throws StorageException.Corrupt if it is damaged
     * @throws StorageException.Incompatible if it has another version
     */
    static Optional<KeyFile> read(Path directory) throws IOException {
        Path file = directory.resolve(Encryption.KEY_FILE);
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        int end = content.length - Integer.BYTES;
        if (end < SOURCE || ByteBuffer.wrap(content).getInt(end) != crc(content, end)) {
            throw Fuse.corrupt(file, 0, "a wrong checksum", "the wrapped data key");
        }
        if (!Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new StorageException.Incompatible(
                    file
                            + ": unknown version. Use the release that wrote the"
                            + " directory, or a newer one");
        }
        return Optional.of(
                new KeyFile(
                        Bytes.copyOf(content, MAGIC.length, SOURCE),
                        Bytes.copyOf(content, SOURCE, end).toUtf8()));
    }

    /** Returns the data key, or empty if this is not the file's master key. */
    Optional<byte[]> unwrap(MasterKey master) {
        return master.unwrap(wrapped.toArray(), MAGIC);
    }

    void write(Path directory) throws IOException {
        byte[] path = source.getBytes(StandardCharsets.UTF_8);
        ByteBuffer content = ByteBuffer.allocate(SOURCE + path.length + Integer.BYTES);
        content.put(MAGIC).put(wrapped.asByteBuffer()).put(path);
        content.putInt(crc(content.array(), content.position()));
        DurableFiles.replace(directory.resolve(Encryption.KEY_FILE), content.array());
    }

    private static int crc(byte[] content, int length) {
        CRC32C crc = new CRC32C();
        crc.update(content, 0, length);
        return (int) crc.getValue();
    }
}
