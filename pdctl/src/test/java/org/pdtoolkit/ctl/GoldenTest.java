package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.client.Json;

/**
 * Replays recorded pd-ctl sessions and checks that pdctl prints the same bytes for the same
 * arguments.
 */
class GoldenTest {
    static Stream<Recording> recordings() throws IOException {
        try (InputStream in = GoldenTest.class.getResourceAsStream("/golden/pd-ctl.jsonl")) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return text.lines().map(Recording::new).toList().stream();
        }
    }

    /** One recorded command: a line of {@code pd-ctl.jsonl}. */
    record Recording(Object tree) {
        Recording(String line) {
            this(Json.parse(line));
        }

        @Override
        public String toString() {
            return Trees.text(tree, "case") + " " + Trees.list(tree, "argv");
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void printsWhatPdCtlPrints(Recording recording) {
        try (PdServer pd = PdServer.start()) {
            List<String> writes = new ArrayList<>();
            for (Object call : Trees.list(recording.tree(), "http")) {
                String method = Trees.text(call, "method");
                String path = Trees.text(call, "path");
                if (Trees.text(call, "status").equals("200")) {
                    pd.on(method + " " + path, 200, filled(Trees.text(call, "response_body"), pd));
                }
                if (!method.equals("GET")) {
                    String write = method + " " + path + " " + Trees.text(call, "request_body");
                    writes.add(write.strip());
                }
            }
            List<String> argv = new ArrayList<>();
            for (Object word : Trees.list(recording.tree(), "argv")) {
                argv.add(address(word.toString(), pd));
            }
            Map<String, String> env = new TreeMap<>(System.getenv());
            if (Trees.field(recording.tree(), "env") instanceof Map<?, ?> recorded) {
                recorded.forEach((k, v) -> env.put(k.toString(), address(v.toString(), pd)));
            }

            Cli cli = Cli.run(env, InputStream.nullInputStream(), argv.toArray(String[]::new));

            assertEquals(0, cli.exit(), cli.err());
            String expected = filled(Trees.text(recording.tree(), "stdout"), pd);
            if (expected.equals("time: <DURATION>\n")) {
                assertTrue(cli.out().matches("time: [0-9.]+(µs|ms|s)\n"), cli.out());
            } else {
                assertEquals(expected, cli.out());
            }
            assertEquals(writes, pd.requests().stream().filter(r -> !r.startsWith("GET")).toList());
        }
    }

    private static String address(String word, PdServer pd) {
        String nobody = PdServer.unusedUrl();
        String result = word;
        // When a recorded command lists two addresses, the first member was down, so replace its
        // address with a closed port.
        if (word.contains(",")) {
            result = result.replace("<PD3_URL>", nobody);
        }
        return result.replace("http://127.0.0.1:31999", nobody)
                .replaceAll("<PD._URL>", pd.url())
                .replaceAll("<PD._ADDR>", pd.hostAndPort());
    }

    private static String filled(String text, PdServer pd) {
        return text.replace("\"<UNIX_NANO>\"", "1700000000000000000")
                .replace("\"<UNIX_SEC>\"", "1700000000")
                .replace("\"<N>\"", "1")
                .replace("<TIME>", "2023-11-14T22:13:20Z")
                .replace("\"<CLUSTER_ID>\"", "7312605321862345678")
                .replace("\"<MEMBER_ID:pd1>\"", "17812345678901234561")
                .replace("\"<MEMBER_ID:pd2>\"", "78123456789012345")
                .replace("\"<MEMBER_ID:pd3>\"", "9223372036854775809")
                .replaceAll("<PD._(PEER_)?URL>", pd.url());
    }
}
