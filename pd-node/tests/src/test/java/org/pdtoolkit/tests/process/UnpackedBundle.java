package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The files of a debug bundle, searchable for bytes in any usual encoding.
 *
 * @param files the content by path, with one character for each byte
 */
record UnpackedBundle(Map<String, String> files) {
    private static final int CONTEXT_CHARS = 120;

    static UnpackedBundle of(Path archive) {
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                try (InputStream in = zip.getInputStream(entry)) {
                    files.put(
                            entry.getName(),
                            new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new UnpackedBundle(files);
    }

    /** Returns the files whose paths start with a prefix, joined. Fails if there is none. */
    String text(String prefix) {
        List<String> found =
                files.keySet().stream().filter(path -> path.startsWith(prefix)).toList();
        assertTrue(!found.isEmpty(), "no " + prefix + " in " + files.keySet());
        return String.join("\n", found.stream().map(files::get).toList());
    }

    /** Returns "PATH: excerpt" for each file whose path or content has the value. */
    List<String> find(String value) {
        List<String> found = new ArrayList<>();
        List<String> forms = encodings(value);
        files.forEach((path, content) -> {
            String text = path + "\n" + content;
            forms.stream()
                    .mapToInt(text::indexOf)
                    .filter(at -> at >= 0)
                    .findFirst()
                    .ifPresent(at -> found.add(path + ": " + excerpt(text, at)));
        });
        return found;
    }

    private static String excerpt(String text, int at) {
        int end = Math.min(text.length(), at + CONTEXT_CHARS);
        return text.substring(Math.max(0, at - CONTEXT_CHARS), end).replaceAll("\\s+", " ");
    }

    /** Base64 has three forms, depending on the number of bytes before the value. */
    private static List<String> encodings(String value) {
        String hex = HexFormat.of().formatHex(value.getBytes(StandardCharsets.ISO_8859_1));
        List<String> forms = new ArrayList<>(List.of(value, hex, hex.toUpperCase(Locale.ROOT)));
        for (int skipped = 0; skipped < 3; skipped++) {
            String groups = value.substring(skipped, skipped + (value.length() - skipped) / 3 * 3);
            byte[] bytes = groups.getBytes(StandardCharsets.ISO_8859_1);
            forms.add(Base64.getEncoder().encodeToString(bytes));
            forms.add(Base64.getUrlEncoder().encodeToString(bytes));
        }
        return forms;
    }
}
