package org.pdtoolkit.storage.encryption;

import com.google.crypto.tink.subtle.AesGcmJce;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Optional;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.FileAccess;

/** The key with which the operator protects a member's data key. No message shows it. Immutable. */
public final class MasterKey {
    private static final int FILE_BYTES_MAX = 4096;

    private final byte[] key;
    private final String source;

    private MasterKey(byte[] key, String source) {
        this.key = key;
        this.source = source;
    }

    /**
     * Reads a key file in PD's format, which may be a pipe.
     *
     * @throws StorageException.Incompatible if the file is unreadable or holds no key
     */
    public static MasterKey read(Path file) {
        try {
            FileAccess.requireReadable(file);
            try (InputStream in = new FileInputStream(file.toFile())) {
                return read(in, file.toAbsolutePath().toString());
            }
        } catch (IOException e) {
            String cause =
                    Files.notExists(file)
                            ? "no such file"
                            : FileAccess.explain(e).orElse(e.getMessage());
            throw new StorageException.Incompatible(
                    "cannot read the master key " + file + ": " + cause);
        }
    }

    /**
     * Like {@link #read(Path)}, for a stream.
     *
     * @param source the stream's name in messages
     */
    public static MasterKey read(InputStream in, String source) throws IOException {
        String digits = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8).strip();
        if (!digits.matches("\\p{XDigit}{64}")) {
            throw new StorageException.Incompatible(
                    "invalid master key in "
                            + source
                            + ": expected 64 hexadecimal digits and nothing else, as"
                            + " 'openssl rand -hex 32' prints them");
        }
        return new MasterKey(HexFormat.of().parseHex(digits), source);
    }

    /** Returns the absolute path of the key's file, or the name of its stream. */
    public String source() {
        return source;
    }

    byte[] wrap(byte[] dataKey, byte[] context) {
        try {
            return new AesGcmJce(key).encrypt(dataKey, context);
        } catch (GeneralSecurityException e) {
            throw DataKey.unsupported(e);
        }
    }

    /** Returns the data key, or empty if another master key has wrapped it. */
    Optional<byte[]> unwrap(byte[] wrapped, byte[] context) {
        try {
            return Optional.of(new AesGcmJce(key).decrypt(wrapped, context));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }
}
