package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * A temporary ext4 file system whose disk can be stalled, for programs in any language. Needs
 * Linux, root, loop devices, mkfs.ext4 and fsfreeze.
 *
 * <p>The file system's image lies on a second loop-mounted file system, which is frozen for a
 * stall. As with a real disk, writes to the page cache continue and fsync waits.
 */
public final class StallingDisk implements AutoCloseable {
    private static final String CREATE =
            """
            set -e
            mount_image() {
                truncate -s "$2" "$1.img"
                mkfs.ext4 -qF "$1.img"
                mkdir "$1"
                mount -o loop "$1.img" "$1"
            }
            mkdir -p "$1"
            mount_image "$1/backing" 4G
            mount_image "$1/backing/disk" 3G
            """;

    /** Thaws even after Ctrl-C or the death of this process, since a frozen writer cannot exit. */
    private static final String STALL =
            """
            trap '' INT TERM HUP
            fsfreeze -f "$1/backing" && sleep "$2"
            fsfreeze -u "$1/backing"
            """;

    private static final String REMOVE =
            """
            for mounted in "$1/backing/disk" "$1/backing"; do
                if mountpoint -q "$mounted"; then umount -l "$mounted"; fi
            done
            rm -f "$1/backing.img"
            """;

    private final Path directory;

    private StallingDisk(Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    /**
     * Creates and mounts the file system below {@code directory}.
     *
     * @throws UnsupportedOperationException with the reason, if this machine does not allow that
     */
    public static StallingDisk create(Path directory) {
        StallingDisk disk = new StallingDisk(directory);
        try {
            disk.shell(CREATE, "");
            return disk;
        } catch (IllegalStateException e) {
            disk.close();
            throw new UnsupportedOperationException(
                    "cannot mount a loop device, which needs root: " + e.getMessage(), e);
        }
    }

    /** Returns the root of the file system. */
    public Path root() {
        return directory.resolve("backing/disk");
    }

    /** Stalls the disk, and returns when it works again. */
    public void stall(Duration length) {
        shell(STALL, String.format(Locale.ROOT, "%.3f", length.toMillis() / 1e3));
    }

    /** Returns whether {@code process} runs a stall. It must not be killed before it thaws. */
    public static boolean isStall(ProcessHandle process) {
        return process.info().arguments().map(List::of).orElse(List.of()).contains(STALL);
    }

    private void shell(String script, String argument) {
        try {
            Process shell =
                    new ProcessBuilder("sh", "-c", script, "sh", directory.toString(), argument)
                            .redirectErrorStream(true)
                            .start();
            byte[] output = shell.getInputStream().readAllBytes();
            if (shell.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(new String(output, StandardCharsets.UTF_8).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Unmounts the file system and deletes its contents. */
    @Override
    public void close() {
        shell(REMOVE, "");
    }
}
