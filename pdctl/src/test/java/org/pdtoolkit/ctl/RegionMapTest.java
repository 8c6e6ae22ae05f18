package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests {@code region map} on screens of different sizes and colour support. */
class RegionMapTest {
    private static final int MANY = 100_000;

    /** The lowest generated key. Starting here gives every key exactly eight hex digits. */
    private static final int FIRST_KEY = 0x10000000;

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        pd.on(
                "GET /pd/api/v1/regions",
                200,
                "{\"count\":4,\"regions\":["
                        + region("63", 1, 100, 0)
                        + ","
                        + region("", 1, 50, 1 << 20)
                        + ","
                        + region("7480000000000000FF2D5F728000000000FF0000070000000000FA", 2, 0, 0)
                        + ","
                        + region("62", 2, 100, 4 << 20)
                        + "]}");
    }

    private static String region(String key, int store, int size, int flow) {
        return "{\"id\":7,\"end_key\":\"\",\"start_key\":\""
                + key
                + "\",\"epoch\":{\"version\":1},\"peers\":[{\"id\":8,\"store_id\":1},"
                + "{\"id\":9,\"store_id\":2}],\"leader\":{\"id\":8,\"store_id\":"
                + store
                + "},\"written_bytes\":"
                + flow
                + ",\"approximate_size\":"
                + size
                + "}";
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    @Test
    void storesHaveALineEach() {
        assertEquals(
                """
                4 regions, 250 MiB; leaders by store
                store 1       ████    ████     2
                              ████    ████
                              ████    ████
                store 2           ████    ████ 2
                                  ████    ████
                                  ████    ████
                              |(start)
                0  ░▒▓█ 100% of the leaders in a slice
                """,
                withoutEnds(Cli.onTerminal(41, "-u", pd.url(), "region", "map").out()));
    }

    private static String withoutEnds(String text) {
        return text.replaceAll(" +\n", "\n");
    }

    @Test
    void sizesAndHeatGoFromTheFirstKeyToTheLast() {
        assertEquals(
                """
                4 regions, 250 MiB; each cell is one region
                (start)       ▒▒▒▒▒▒▒▒
                b             ████████
                c             ████████
                t45_r7
                0  ░▒▓█ 100 MiB  mean region size
                """,
                withoutEnds(
                        Cli.onTerminal(22, "-u", pd.url(), "region", "map", "--by", "size").out()));
        String heat = Cli.onTerminal(22, "-u", pd.url(), "region", "map", "--by", "heat").out();
        assertTrue(heat.contains("(start)       ▒▒▒▒▒▒▒▒\nb             ████████\n"), heat);
    }

    @Test
    void coloursReplaceTheLetters() {
        Map<String, String> env = Map.of("TERM", "xterm-256color");
        String out = Cli.onTerminal(env, 80, "-u", pd.url(), "region", "map").out();

        assertTrue(out.contains("\u001b[48;5;228;"), out);
        assertTrue(!out.contains("█"), out);
    }

    @Test
    void programsGetTheSlices() {
        Object first = ((java.util.List<?>) Json.parse(shown("-o", "json"))).get(0);

        assertEquals("50", Trees.text(first, "size_mib"));
        assertEquals("{1=1}", Trees.text(first, "leaders"));
    }

    private String shown(String... flags) {
        Cli cli = Cli.run("-u", pd.url(), "region", "map", flags[0], flags[1]);
        assertEquals(0, cli.exit(), cli.err());
        return cli.out();
    }

    @ParameterizedTest
    @CsvSource({"store,1", "size,30", "heat,80", "store,200"})
    @Tag("slow")
    void aHundredThousandRegionsFitIntoAnyScreen(String by, int columns) {
        StringBuilder body = new StringBuilder("{\"count\":").append(MANY).append(",\"regions\":[");
        for (int i = 0; i < MANY; i++) {
            body.append(i == 0 ? "" : ",");
            String key = i == 0 ? "" : Integer.toHexString(FIRST_KEY + i);
            body.append(region(key, 1 + i % 2, i % 96, i % 7));
        }
        try (PdServer large =
                PdServer.abbreviated().on("GET /pd/api/v1/regions", 200, body + "]}")) {
            // Raise the timeout, because so many regions can take long on a busy machine.
            String words = "--timeout 5m region map --by " + by + " -u " + large.url();
            Cli cli = Cli.onTerminal(columns, words.split(" "));
            String out = cli.out();

            assertEquals(0, cli.exit(), cli.err());
            assertTrue(out.lines().count() <= 23, out);
            assertTrue(out.startsWith("100,000 regions, "), out);
            if (columns >= 80) {
                assertTrue(out.lines().allMatch(line -> line.length() <= columns), out);
            }
        }
    }
}
