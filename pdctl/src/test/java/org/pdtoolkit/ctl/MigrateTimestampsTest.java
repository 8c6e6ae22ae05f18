package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests the check of the way back while timestamps are ahead of the clock. */
class MigrateTimestampsTest {
    @ParameterizedTest
    @CsvSource({"0, ok", "600, warning"})
    void warnsOfALead(long leadSeconds, String verdict) throws IOException {
        long limit = TimeUnit.SECONDS.toNanos(Instant.now().getEpochSecond() + leadSeconds);
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(limit).array();
        try (EtcdServer member = new EtcdServer()) {
            member.on(
                    "Range",
                    call ->
                            call.reply(
                                    call.request().text(1).equals("/pd/7/timestamp")
                                            ? proto(2, proto(5, value))
                                            : proto()));
            member.get("v1/members", "{\"header\":{\"cluster_id\":7}}");
            member.get("v1/admin/identity", "{}");
            member.get("v1/ping", "");
            Cli cli = Cli.run("-u", member.url(), "migrate", "check");
            assertEquals(
                    List.of(verdict),
                    ((List<?>) Json.parse(cli.out()))
                            .stream()
                                    .filter(finding ->
                                            Trees.text(finding, "check").equals("timestamps"))
                                    .map(finding -> Trees.text(finding, "verdict"))
                                    .toList(),
                    cli.out() + cli.err());
        }
    }
}
