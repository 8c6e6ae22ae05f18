package org.pdtoolkit.server;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;

/**
 * Identifies the build, in place of PD's Git commit. A build may have changes or no commit, so the
 * id is a checksum of the project's jars. TiDB's version inspection compares it between members.
 */
final class BuildId {
    private static final Pattern OWN_JAR = Pattern.compile("(pd|storage)-.*\\.jar");

    /** The id of the running program. */
    static final String CURRENT = of(System.getProperty("java.class.path"));

    private BuildId() {}

    /** Returns {@code build-CHECKSUM}, or PD's placeholder if the jars cannot be read. */
    static String of(String classPath) {
        List<File> jars =
                Stream.of(classPath.split(File.pathSeparator, -1))
                        .map(File::new)
                        .filter(file -> OWN_JAR.matcher(file.getName()).matches())
                        .sorted(Comparator.comparing(File::getName))
                        .toList();
        CRC32 checksum = new CRC32();
        for (File jar : jars) {
            // Reads only the directory, which has a checksum of each entry.
            try (ZipFile zip = new ZipFile(jar)) {
                ByteBuffer checksums = ByteBuffer.allocate(Long.BYTES * zip.size());
                zip.stream().forEach(entry -> checksums.putLong(entry.getCrc()));
                checksum.update(checksums.array());
            } catch (IOException e) {
                return PlacementWiring.NO_BUILD;
            }
        }
        return jars.isEmpty()
                ? PlacementWiring.NO_BUILD
                : "build-" + Long.toHexString(checksum.getValue());
    }
}
