package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.h2.tools.Shell;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.tools.storage.Tool;

/** Runs the queries of STORAGE.md in H2's shell, on exports of a real member's directories. */
class SqlQueriesTest {
    private static final Path PAGE = Path.of("../docs/STORAGE.md");
    private static final Path RELEASE = Path.of("src/test/testdata/released/0.7.0");

    @TempDir private Path folder;

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(one -> one.group(1)).toList();
    }

    /** Returns the shell's output, with single spaces. The shell prints errors there too. */
    private static String shell(String url, String query) throws SQLException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Shell shell = new Shell();
        shell.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        shell.runTool("-url", url, "-sql", query);
        return out.toString(StandardCharsets.UTF_8).replaceAll(" +", " ");
    }

    private static void assertRow(String regex, String output) {
        assertTrue(output.lines().anyMatch(line -> line.matches(regex)), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void theDocumentedQueriesFindTheData(String backend) throws Exception {
        String archive = RELEASE.resolve(backend + ".tgz").toString();
        assertEquals(
                0,
                new ProcessBuilder("tar", "xzf", archive, "-C", folder.toString())
                        .inheritIO()
                        .start()
                        .waitFor());
        Tool.runOk("export", folder.resolve("data"), "--format=h2", "-o", folder.resolve("pd1"));
        String page = Files.readString(PAGE);
        String url = matches("-url '(.*?)'", page).get(0).replace("./", folder + "/");
        List<String> queries = matches("(?sm)^sql \"(.*?)\"$", page);

        assertEquals(3, queries.size());
        assertRow("/pd/\\d+/\\w+/? \\| \\d+ \\| \\d+ \\| \\d+", shell(url, queries.get(0)));
        assertRow("/pd/\\d+/timestamp \\| \\d+ \\| \\d+", shell(url, queries.get(1)));
        assertRow("\\d+ \\| \\S+ \\| .*=.* \\| [1-9]\\d*", shell(url, queries.get(2)));

        String expected = Files.readString(RELEASE.resolve(backend + "-expected.json"));
        long clientKeys =
                matches("\"key\": ?\"(.*?)\"", expected).stream()
                        .map(key -> Bytes.wrap(Base64.getDecoder().decode(key)).toUtf8())
                        .filter(key -> key.startsWith("/") && !key.startsWith("/pd/"))
                        .count();
        assertRow(
                Long.toString(clientKeys),
                shell(url, "SELECT COUNT(*) FROM keys WHERE key_text REGEXP '^/(?!pd/)'"));
        assertRow("pd1 \\| http://\\S+", shell(url, "SELECT name, peer_urls FROM members"));
        assertRow(
                "txn \\| /pd/\\d+/timestamp",
                shell(url, "SELECT DISTINCT kind, first_key FROM log_entries"));
    }
}
