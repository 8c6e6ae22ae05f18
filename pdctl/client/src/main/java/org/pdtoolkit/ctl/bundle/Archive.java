package org.pdtoolkit.ctl.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Reads the files of an untrusted zip archive in place, within size limits and with checksums. The
 * files may be in a directory, as after unpacking and zipping a bundle again.
 *
 * <p>Thread-safe. The file is closed when the archive is garbage-collected.
 */
final class Archive {
    static final int FILES_MAX = 100_000;
    private static final long MIB = 1 << 20;
    private static final long UNPACKED_BYTES_MAX = 16_384 * MIB;

    /** JSON and logs shrink to a fiftieth at best, and repeated bytes to a thousandth. */
    private static final int RATIO_MAX = 250;

    /** Smaller data may have any compression ratio. */
    private static final long RATIO_BYTES_MIN = 32 * MIB;

    private static final String COLLECT_AGAIN =
            "copy the file again, or collect a new one with 'pdctl debug bundle FILE'";

    private final String name;
    private final ZipFile zip;
    private final Map<String, ZipEntry> entries = new HashMap<>();
    private final String root;

    private Archive(String name, ZipFile zip, long packedBytes) {
        this.name = name;
        this.zip = zip;
        if (zip.size() > FILES_MAX) {
            throw oversized("it has " + zip.size() + " files; the limit is " + FILES_MAX);
        }
        // Windows PowerShell writes backslashes.
        zip.stream().forEach(entry -> entries.put(entry.getName().replace('\\', '/'), entry));
        double total = entries.values().stream().mapToDouble(e -> Math.max(0, e.getSize())).sum();
        checkSize("it", (long) total, packedBytes, UNPACKED_BYTES_MAX);
        List<String> manifests =
                entries.keySet().stream()
                        .filter(path -> ("/" + path).endsWith("/" + Manifest.FILE))
                        .toList();
        if (manifests.isEmpty()) {
            throw foreign(name, "it has no " + Manifest.FILE);
        }
        String manifest = entries.containsKey(Manifest.FILE) ? Manifest.FILE : manifests.get(0);
        if (manifests.size() > 1 && !manifest.equals(Manifest.FILE)) {
            throw foreign(name, "it has " + manifests.size() + " files named " + Manifest.FILE);
        }
        root = manifest.substring(0, manifest.length() - Manifest.FILE.length());
    }

    /**
     * Opens an archive and checks its directory.
     *
     * @throws CtlException if the file is unreadable, not a bundle, damaged or too large
     */
    static Archive open(String name) {
        try {
            Path path = Path.of(name);
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            if (!file.isRegularFile()) {
                throw CtlException.usage(
                        "cannot read bundle " + name + ": it is not a regular file",
                        file.isDirectory()
                                ? "pass the zip archive, or zip this directory again"
                                : "save the archive to a file first");
            }
            try (InputStream in = Files.newInputStream(path)) {
                if (in.read() != 'P' || in.read() != 'K') {
                    throw foreign(
                            name, file.size() == 0 ? "it is empty" : "it is not a zip archive");
                }
            }
            // This charset accepts all bytes. pdctl's own names are ASCII.
            return checked(
                    name, new ZipFile(path.toFile(), StandardCharsets.ISO_8859_1), file.size());
        } catch (NoSuchFileException | InvalidPathException e) {
            throw CtlException.usage(
                    "no such bundle: " + name,
                    "pass a file that 'pdctl debug bundle FILE' has saved");
        } catch (AccessDeniedException e) {
            throw CtlException.usage(
                    "cannot read bundle " + name + ": permission denied",
                    "a bundle is saved with mode 0600; check its owner");
        } catch (ZipException | IllegalArgumentException e) {
            throw unreadableDirectory(name, e);
        } catch (IOException e) {
            throw damaged(name, String.valueOf(e.getMessage()), e);
        } catch (OutOfMemoryError e) {
            // ZipFile allocates one array for the whole directory before anything can be counted.
            throw oversized(
                    name,
                    "its list of files does not fit in memory; the limit is "
                            + FILES_MAX
                            + " files");
        }
    }

    private static Archive checked(String name, ZipFile zip, long packedBytes) throws IOException {
        try {
            return new Archive(name, zip, packedBytes);
        } catch (RuntimeException e) {
            zip.close();
            throw e;
        }
    }

    private static CtlException unreadableDirectory(String name, Exception cause) {
        String why = String.valueOf(cause.getMessage());
        if (why.contains("encrypted") || why.contains("compression method")) {
            return CtlException.failed(
                    "cannot read bundle "
                            + name
                            + ": it is encrypted, or not compressed with deflate",
                    "unpack it, and zip it again with 'zip -r' and without a password",
                    cause);
        }
        return damaged(name, why.contains("END header not found") ? "it is truncated" : why, cause);
    }

    boolean has(String file) {
        return entries.containsKey(root + file);
    }

    /** Returns the content of a file that exists, after verifying its checksum. */
    byte[] read(String file, int bytesMax) {
        ZipEntry entry = entry(file, bytesMax);
        try (InputStream in = new Verified(file, entry)) {
            byte[] content = new byte[(int) entry.getSize()];
            in.readNBytes(content, 0, content.length);
            // Reading the end verifies the size and the checksum.
            in.transferTo(OutputStream.nullOutputStream());
            return content;
        } catch (IOException e) {
            throw damaged(file, e);
        }
    }

    /** Returns a stream of a file that exists. A first pass verifies the checksum. */
    InputStream stream(String file) throws IOException {
        ZipEntry entry = entry(file, UNPACKED_BYTES_MAX);
        try (InputStream in = new Verified(file, entry)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return new Verified(file, entry);
    }

    private ZipEntry entry(String file, long bytesMax) {
        ZipEntry entry = entries.get(root + file);
        if (entry.getSize() < 0) {
            throw damaged(file + " has a negative size");
        }
        checkSize(file, entry.getSize(), entry.getCompressedSize(), bytesMax);
        return entry;
    }

    private void checkSize(String what, long unpacked, long packed, long bytesMax) {
        String size = what + " unpacks to " + ((unpacked - 1) / MIB + 1) + " MiB";
        if (unpacked > bytesMax) {
            throw oversized(size + "; the limit is " + bytesMax / MIB + " MiB");
        }
        if (unpacked > RATIO_BYTES_MIN && unpacked / RATIO_MAX > packed) {
            throw oversized(
                    size
                            + ", "
                            + unpacked / Math.max(1, packed)
                            + " times its size; the limit is "
                            + RATIO_MAX
                            + " times");
        }
    }

    CtlException damaged(String why) {
        return damaged(name, why, null);
    }

    private CtlException damaged(String file, IOException cause) {
        return damaged(name, "cannot unpack " + file + ": " + cause.getMessage(), cause);
    }

    private static CtlException damaged(String name, String why, Throwable cause) {
        return CtlException.failed("bundle " + name + " is damaged: " + why, COLLECT_AGAIN, cause);
    }

    static CtlException foreign(String name, String why) {
        return CtlException.failed(
                name + " is not a debug bundle: " + why,
                "pass one zip archive as 'pdctl debug bundle FILE' has saved it");
    }

    private CtlException oversized(String why) {
        return oversized(name, why);
    }

    private static CtlException oversized(String name, String why) {
        return CtlException.failed(
                "bundle " + name + " is too large: " + why,
                "check where the file came from; 'unzip -l' lists its contents without unpacking");
    }

    /**
     * Unpacks one file, and fails if it differs from the size and checksum in the directory. Throws
     * {@link CtlException}, because clients take an {@link IOException} for a member's failure.
     */
    private final class Verified extends InputStream {
        private final String file;
        private final ZipEntry entry;
        private final InputStream in;
        private final CRC32 crc = new CRC32();
        private long count;

        Verified(String file, ZipEntry entry) throws IOException {
            this.file = file;
            this.entry = entry;
            this.in = zip.getInputStream(entry);
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            Cancellation.check();
            int n;
            try {
                n = in.read(buffer, offset, length);
            } catch (IOException e) {
                throw damaged(file, e);
            }
            if (n > 0) {
                crc.update(buffer, offset, n);
                count += n;
            }
            if (n < 0 ? count != entry.getSize() : count > entry.getSize()) {
                throw damaged(file + " does not have its stated size");
            }
            if (n < 0 && crc.getValue() != entry.getCrc()) {
                throw damaged(file + " does not match its checksum");
            }
            return n;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
