package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.pdtoolkit.storage.StorageException;

/**
 * The backend and disk format version of a data directory, stored as one line in the file {@code
 * FORMAT}.
 *
 * <pre>
 * pd-storage file 2 99654b32
 *            |    | +-- crc32c of everything before it, 8 hex digits
 *            |    +---- version
 *            +--------- backend
 * </pre>
 *
 * <p>The backend's name may be followed by features that a release needs to serve the directory, as
 * in {@code file--needs-encryption}. A release refuses the features that it lacks.
 *
 * <p>The file is replaced atomically (write a temporary file, fsync, rename, fsync the directory),
 * so a crash never tears it.
 *
 * @param backend name of the provider
 * @param version the format version, starting at 1
 */
public record StorageFormat(String backend, int version) {
    /** The feature of a directory whose records are encrypted. */
    public static final String ENCRYPTION = "encryption";

    static final String FILE = "FORMAT";
    private static final String NEEDS = "--needs-";
    private static final List<String> FEATURES = List.of("gc-hold", "stop-marker", ENCRYPTION);

    private static final int BYTES_MAX = 256;
    private static final Pattern LINE =
            Pattern.compile("(pd-storage ([a-z][a-z0-9-]*) ([1-9][0-9]{0,8}) )([0-9a-f]{8})\n");

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the name or the version cannot be stored in the file
     */
    public StorageFormat {
        if (!backend.matches("[a-z][a-z0-9-]*") || version < 1 || version > 999_999_999) {
            throw new IllegalArgumentException(
                    "invalid storage backend name or format version: " + backend + " " + version);
        }
    }

    /**
     * Reads the format of a directory without locking or changing it. Returns empty if there is no
     * {@code FORMAT} file.
     *
     * @throws StorageException.Corrupt if the file is malformed or its checksum is wrong
     * @throws StorageException.Incompatible if it names a feature that this release lacks
     */
    public static Optional<StorageFormat> of(Path directory) throws IOException {
        return withFeatures(directory)
                .map(format ->
                        new StorageFormat(format.backend.split(NEEDS, -1)[0], format.version));
    }

    /** Returns whether a directory's format names a feature. Throws what {@link #of} throws. */
    public static boolean needs(Path directory, String feature) throws IOException {
        return withFeatures(directory)
                .filter(format -> format.backend.contains(NEEDS + feature))
                .isPresent();
    }

    private static Optional<StorageFormat> withFeatures(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        String text;
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw corrupt(file, Files.size(file) + " bytes");
            }
            text = Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        Matcher matcher = LINE.matcher(text);
        if (!matcher.matches()) {
            throw corrupt(file, "\"" + printable(text) + "\"");
        }
        if (!crc(matcher.group(1)).equals(matcher.group(4))) {
            throw corrupt(file, "checksum " + matcher.group(4));
        }
        List<String> names = List.of(matcher.group(2).split(NEEDS, -1));
        for (String feature : names.subList(1, names.size())) {
            if (!FEATURES.contains(feature)) {
                throw new StorageException.Incompatible(
                        ("%s needs the feature '%s', which this release lacks; nothing was changed."
                                        + " Use the release that wrote the directory, or a"
                                        + " newer one")
                                .formatted(directory, feature));
            }
        }
        return Optional.of(new StorageFormat(matcher.group(2), Integer.parseInt(matcher.group(3))));
    }

    /** Durably writes this format to the directory's {@code FORMAT} file. */
    public void write(Path directory) throws IOException {
        String text = "pd-storage " + backend + " " + version + " ";
        byte[] line = (text + crc(text) + "\n").getBytes(StandardCharsets.ISO_8859_1);
        DurableFiles.replace(directory.resolve(FILE), line);
    }

    /** Like {@link #write(Path)}, for a directory that needs a feature. */
    public void write(Path directory, String feature) throws IOException {
        new StorageFormat(backend + NEEDS + feature, version).write(directory);
    }

    private static String crc(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format("%08x", crc.getValue());
    }

    private static String printable(String text) {
        return text.strip().replaceAll("[^\\x20-\\x7e]", "?");
    }

    private static StorageException corrupt(Path file, String found) {
        return Fuse.corrupt(
                file,
                0,
                found,
                "one line \"pd-storage BACKEND VERSION CHECKSUM\" with a matching checksum");
    }

    @Override
    public String toString() {
        return backend + " version " + version;
    }
}
