package org.pdtoolkit.ctl.bundle;

import java.time.Instant;
import java.util.List;
import org.pdtoolkit.api.Added;
import org.pdtoolkit.api.Nullable;

/**
 * The table of contents of a bundle, which is a zip archive:
 *
 * <pre>
 * manifest.json          this record
 * tidb-tables.json       the names of TiDB's tables, indexes and partitions
 * cluster/               responses that are the same from every member
 * cluster/regions/       all regions in key order, one JSON object per line
 * members/NAME/          a member's own responses, log and thread dump
 * </pre>
 *
 * <p>A reader finds files only through the manifest and ignores unknown fields. {@link #VERSION}
 * changes only if an older reader would misread the bundle.
 *
 * @param time when the collection started
 * @param endpoints the addresses that pdctl was given
 * @param tablesFile the file with the names of TiDB's tables; empty for none
 * @param regionFiles the files of the region list; {@code null} if it is missing or incomplete
 */
record Manifest(
        String format,
        int version,
        Instant time,
        boolean redacted,
        List<String> endpoints,
        List<Member> members,
        List<MissingPart> missing,
        @Nullable List<String> regionFiles,
        @Added String tablesFile,
        List<Recording> requests) {
    static final String FILE = "manifest.json";
    static final String FORMAT = "pdctl-debug-bundle";
    static final int VERSION = 1;

    Manifest {
        regionFiles = regionFiles == null ? null : regionFiles.stream().distinct().toList();
    }

    /** The field that every version of the format has. */
    record Head(long version) {}

    /** A member's real name, and the directory of its files. */
    record Member(String name, List<String> urls, String directory) {}
}
