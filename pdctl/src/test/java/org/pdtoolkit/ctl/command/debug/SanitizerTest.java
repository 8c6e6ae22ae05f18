package org.pdtoolkit.ctl.command.debug;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Checks that a range of etcd keys is saved whole or not at all, and never as an empty one. */
class SanitizerTest {
    @ParameterizedTest
    @CsvSource({
        "/config/ttl/, true",
        "/pd/7/config_ttl, true",
        "/pdctl/store-maintenance/, true",
        "/global/config/, false"
    })
    void savesOnlyTheRecordsOfPdAndPdctl(String key, boolean saved) {
        ProtoMessage pair = new ProtoMessage().with(1, key + "a").with(5, "0").with(6, 9);
        Optional<ProtoMessage> safe =
                new Sanitizer(null)
                        .grpc(
                                "/etcdserverpb.KV/Range",
                                new ProtoMessage().with(1, key),
                                new ProtoMessage().with(2, pair));
        assertEquals(
                saved ? Optional.of("0 9") : Optional.empty(),
                safe.map(range -> range.message(2).text(5) + " " + range.message(2).number(6)));
    }

    @ParameterizedTest
    @CsvSource({"monitor:aB/c+d=@host, ***@host", "http://u:a b c@host, http://***@host"})
    void hidesAPasswordWithAnyCharactersInASetting(String value, String safe) {
        assertEquals(safe, new Sanitizer(null).value(List.of("metric-storage"), value));
    }
}
