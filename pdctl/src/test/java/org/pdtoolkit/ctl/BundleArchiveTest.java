package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Endpoint;

/** Tests the file names in a bundle, and how {@code --bundle} treats bad and repacked archives. */
class BundleArchiveTest {
    private static final String MANIFEST = "manifest.json";
    private static final String MEMBERS = "cluster/members.json";

    /** The offsets of fields in a central directory header of a zip archive. */
    private static final int CRC = 16;

    private static final int SIZE = 24;
    private static final int NAME = 46;

    @TempDir private Path directory;
    private Path bundle;

    @BeforeEach
    void save() throws IOException {
        bundle = new TestBundle("127.0.0.1:25999", false).regions(3).save(directory);
    }

    private Map<String, byte[]> unzip() throws IOException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(bundle))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }
        return files;
    }

    private void zip(Map<String, byte[]> files) throws IOException {
        try (ZipOutputStream zip =
                new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(bundle)))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                if (file.getValue().length == 0) {
                    entry.setMethod(ZipEntry.STORED);
                    entry.setSize(0);
                    entry.setCrc(0);
                }
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }

    private void assertFails(String line, int exit, String message) {
        Cli cli = TestBundle.run(bundle, line);
        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
        assertTrue(cli.err().contains(message) && cli.err().contains("\nhint: "), cli.err());
    }

    @Test
    void anyMemberNameGivesASafeAndDistinctDirectory() throws IOException {
        List<String> names =
                List.of(
                        "pd1",
                        "PD1",
                        "../../etc",
                        "/",
                        "..",
                        "",
                        "-rf",
                        "a\\b",
                        "nul",
                        "$(x)\n\033[2J",
                        "东京",
                        "大阪",
                        "x".repeat(999),
                        "x".repeat(998));
        TestBundle built = new TestBundle("127.0.0.1:25999", false);
        for (int i = 0; i < names.size(); i++) {
            Endpoint member = Endpoint.parseList("127.0.0.1:" + (25_000 + i)).get(0);
            built.writer().member(names.get(i), List.of(member.base()));
            built.writer().file(member, names.get(i) + ".log", TestBundle.stream("text"));
        }
        built.writer().file(null, "Manifest.json", TestBundle.stream("text"));
        bundle = built.save(directory);

        Set<String> directories = new HashSet<>();
        for (String file : unzip().keySet()) {
            assertTrue(file.matches("(\\w[\\w.-]{0,70}/?)+") && !file.contains(".."), file);
            if (file.startsWith("members/")) {
                directories.add(file.split("/", -1)[1].toLowerCase(Locale.ROOT));
            }
        }
        assertEquals(names.size(), directories.size(), directories.toString());
        assertTrue(unzip().keySet().containsAll(List.of("members/pd1/pd1.log", "Manifest-2.json")));
        assertEquals(0, TestBundle.run(bundle, "member").exit());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "./", "事故 1/b/", "b\\"})
    void worksAfterUnpackingAndZippingAgain(String prefix) throws IOException {
        Cli before = TestBundle.run(bundle, "member\nregion");
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put("__MACOSX/._manifest.json", new byte[1]);
        files.put(prefix + "cluster/", new byte[0]);
        unzip().forEach((name, content) ->
                files.put(
                        prefix + (prefix.endsWith("\\") ? name.replace('/', '\\') : name),
                        content));
        files.compute(
                prefix + MANIFEST,
                (name, json) ->
                        ("\uFEFF" + new String(json, StandardCharsets.UTF_8).replace("\n", "\r\n"))
                                .getBytes(StandardCharsets.UTF_8));
        zip(files);

        assertEquals(0, before.exit(), before.err());
        assertEquals(before, TestBundle.run(bundle, "member\nregion"));
    }

    @Test
    void aDeletedFileIsMissingAndNotEmpty() throws IOException {
        Map<String, byte[]> files = unzip();
        files.keySet().removeIf(name -> name.equals(MEMBERS) || name.endsWith(".jsonl"));
        zip(files);

        assertFails("member", 1, "members is not in the bundle");
        assertFails("region 1", 1, "cluster/regions/00001.jsonl is missing");
        assertEquals(0, TestBundle.run(bundle, "store").exit());
    }

    @Test
    void rejectsOtherFiles() throws IOException {
        byte[] whole = Files.readAllBytes(bundle);
        Files.write(bundle, Arrays.copyOf(whole, whole.length - 30));
        assertFails("member", 1, "is damaged: it is truncated");
        Files.writeString(bundle, "{}");
        assertFails("member", 1, "is not a debug bundle: it is not a zip archive");
        Files.writeString(bundle, "");
        assertFails("member", 1, "is not a debug bundle: it is empty");
        zip(Map.of("a.txt", new byte[1]));
        assertFails("member", 1, "is not a debug bundle: it has no manifest.json");
        zip(Map.of("a/" + MANIFEST, new byte[1], "b/" + MANIFEST, new byte[1]));
        assertFails("member", 1, "it has 2 files named manifest.json");
        Files.delete(bundle);
        assertFails("member", 2, "no such bundle");
        bundle = directory;
        assertFails("member", 2, "not a regular file");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
manifest.json               | "version": 1       | "version": 2 | has format version 2
manifest.json               | pdctl-debug-bundle | extension    | is not a debug bundle
manifest.json               | 2023-11-14         | yesterday    | manifest.json is invalid
manifest.json               | "requests": [      | "requests":  | manifest.json is invalid
cluster/regions/00001.jsonl | {"id":2,"start_key | start_key    | one region per line
cluster/regions/00001.jsonl | "end_key"          | "end"        | no valid end_key
""")
    void rejectsInvalidContent(String file, String from, String to, String message)
            throws IOException {
        Map<String, byte[]> files = unzip();
        String text = new String(files.get(file), StandardCharsets.UTF_8);
        files.put(file, text.replace(from, to).getBytes(StandardCharsets.UTF_8));
        zip(files);

        assertFails("region 1", 1, message);
    }

    @ParameterizedTest
    @CsvSource({
        CRC + ", 7, does not match its checksum",
        SIZE + ", 7, does not have its stated size",
        SIZE + ", 9999, does not have its stated size",
        SIZE + ", 2000000000, is too large"
    })
    void doesNotTrustTheZipDirectory(int field, int value, String message) throws IOException {
        byte[] bytes = Files.readAllBytes(bundle);
        int header = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(MEMBERS) - NAME;
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(header + field, value);
        Files.write(bundle, bytes);

        assertFails("member", 1, message);
    }

    @Test
    @Tag("slow")
    void statesTheLimitThatAnArchiveExceeds() throws IOException {
        Map<String, byte[]> files = unzip();
        files.put("zeros", new byte[33 << 20]);
        zip(files);
        assertFails("member", 1, "times its size; the limit is 250 times");

        files.clear();
        for (int i = 0; i <= 100_000; i++) {
            files.put(Integer.toString(i), new byte[0]);
        }
        zip(files);
        assertFails("member", 1, "it has 100001 files; the limit is 100000");
    }
}
