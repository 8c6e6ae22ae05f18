package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code migrate check} counts the keys of a mock pd-server's regions. */
class MigrateHeapTest {
    private static final int REGIONS = 200;

    @ParameterizedTest
    @CsvSource({
        "40, 1, ''",
        "4000, 1, 200 regions with 4020 bytes of keys each",
        // With gaps, no region shares a key.
        "4000, 2, 200 regions with 8000 bytes of keys each"
    })
    void longKeysNeedALargerHeap(int keyBytes, int step, String expected) throws IOException {
        try (EtcdServer pd = new EtcdServer()) {
            String members =
                    "{'header':{'cluster_id':1},'leader':{'name':'pd1'},"
                            + "'members':[{'name':'pd1','client_urls':['URL']}]}";
            pd.get("v1/members", members.replace('\'', '"').replace("URL", pd.url()));
            pd.get("v1/ping", "");
            pd.get("v1/stores", "{\"stores\":[]}");
            pd.get("v1/regions/count", "{\"count\":" + REGIONS + "}");
            pd.on("Status", call -> call.reply(proto(9, 1)));
            pd.on(
                    "ScanRegions",
                    call ->
                            call.reply(
                                    call.request().text(2).isEmpty()
                                            ? regions(keyBytes, step)
                                            : proto()));

            String out = Cli.run("-u", pd.url(), "migrate", "check", "--heap", "1MiB").out();

            String found = out.replaceFirst("(?s).*there are ([^;]*); a heap of.*|.*", "$1");
            assertEquals(expected, found, out);
        }
    }

    private static byte[] regions(int keyBytes, int step) {
        String key = "%0" + keyBytes + "d";
        return proto(
                IntStream.iterate(0, at -> at + step)
                        .limit(REGIONS)
                        .mapToObj(at -> proto(2, key.formatted(at), 3, key.formatted(at + 1)))
                        .flatMap(region -> Stream.of(2, region))
                        .toArray());
    }
}
