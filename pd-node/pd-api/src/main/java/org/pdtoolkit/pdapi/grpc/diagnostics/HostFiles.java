package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads Linux's {@code /proc} and {@code /sys}. A file that is missing or hidden by a sandbox
 * counts as absent, so that the rest of the host can still be described.
 *
 * @param root the root of the file system
 */
record HostFiles(Path root) {
    private static final int BYTES_MAX = 1 << 20;

    /** Returns the location of an absolute path under {@link #root}. */
    Path resolve(String path) {
        return Path.of(root.toString(), path);
    }

    /** Returns the contents of a file, without surrounding whitespace. */
    Optional<String> read(String path) {
        // Files.readString begins with a read of one byte, after which a sysctl reports its end.
        try (InputStream in = Files.newInputStream(resolve(path))) {
            return Optional.of(
                    new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the lines of a file, split at whitespace and colons. */
    List<List<String>> rows(String path) {
        return lines(path).stream().map(line -> List.of(line.strip().split("[\\s:]+"))).toList();
    }

    List<String> lines(String path) {
        return read(path).orElse("").lines().toList();
    }

    /** Returns the sizes in {@code /proc/meminfo}, in bytes. */
    Map<String, Long> memory() {
        Map<String, Long> sizes = new HashMap<>();
        for (List<String> row : rows("/proc/meminfo")) {
            if (row.size() == 3) {
                sizes.put(row.get(0), Long.parseLong(row.get(1)) << 10);
            }
        }
        return sizes;
    }
}
