package org.pdtoolkit.ctl.bundle;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;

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
        Instant time,
        boolean redacted,
        List<Endpoint> endpoints,
        List<Member> members,
        List<Missing> missing,
        List<String> regionFiles,
        List<Recording> recordings,
        String tablesFile) {
    static final String FILE = "manifest.json";
    static final String FORMAT = "pdctl-debug-bundle";
    static final int VERSION = 1;

    /** A member's real name, and the directory of its files. */
    record Member(String name, List<String> urls, String directory) {}

    /** A part that could not be collected. */
    record Missing(String what, String why) {}

    String toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("format", FORMAT);
        json.put("version", VERSION);
        json.put("time", time);
        json.put("redacted", redacted);
        json.put("endpoints", endpoints);
        json.put("members", members.stream().map(Manifest::toJson).toList());
        json.put("missing", missing.stream().map(Manifest::toJson).toList());
        json.put("region_files", regionFiles);
        json.put("tables_file", tablesFile);
        json.put("requests", recordings.stream().map(Recording::toJson).toList());
        return Json.pretty(json);
    }

    private static Map<String, Object> toJson(Member member) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", member.name());
        json.put("urls", member.urls());
        json.put("directory", member.directory());
        return json;
    }

    private static Map<String, Object> toJson(Missing part) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("what", part.what());
        json.put("why", part.why());
        return json;
    }

    /** Throws a {@link RuntimeException} if a field is invalid. */
    static Manifest parse(Object json) {
        return new Manifest(
                Instant.parse(Json.text(json, "time")),
                Boolean.TRUE.equals(Json.field(json, "redacted")),
                Endpoint.parseList(String.join(",", strings(json, "endpoints"))),
                Json.list(json, "members").stream()
                        .map(m ->
                                new Member(
                                        Json.text(m, "name"),
                                        strings(m, "urls"),
                                        Json.text(m, "directory")))
                        .toList(),
                Json.list(json, "missing").stream()
                        .map(part -> new Missing(Json.text(part, "what"), Json.text(part, "why")))
                        .toList(),
                Json.field(json, "region_files") == null
                        ? null
                        : strings(json, "region_files").stream().distinct().toList(),
                Json.list(json, "requests").stream().map(Recording::parse).toList(),
                Json.text(json, "tables_file"));
    }

    private static List<String> strings(Object json, String name) {
        return Json.list(json, name).stream().map(String::valueOf).toList();
    }
}
