package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a secret is hidden by its position, whatever its length. */
class SecretsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://user:%s@host:9090/prom",
                "https://%s@host",
                "https://user:a@b:%s@host",
                "url=http://a:1,http://user:%s@b:2",
                "cut off: https://user:%s",
                "root:%s@tcp(host:4000)/",
                "dsn=%s:x@host",
                "s3://bucket/%1$s?sig=%1$s",
                "https://host/metrics?key=%s",
                "{\"password\":\"%s\"}"
            })
    void hidesASecretOfAnyLength(String form) {
        for (int length : new int[] {1, 20, 60, 200_000}) {
            String hidden = Secrets.hide(form.formatted("Zq7xy".repeat(length)));
            assertFalse(hidden.contains("Zq7"), length + " times in " + form);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:2379 timed out; http://pd-2.example:2379,http://[::1]:2379",
                "mock://store-1: down",
                "expected http://HOST:PORT, got nothing",
                "roles are on: {reader=[cert:ann@example.org]}",
                "https://host:2379/pd/api/v1/members"
            })
    void keepsAddresses(String text) {
        assertEquals(text, Secrets.hide(text));
    }

    @Test
    void hidesUrlsAtAnyDepthAndKeepsTheirPaths() {
        assertEquals(
                Map.of("a", List.of("http://***@h/prom?***", 1)),
                Secrets.hideInUrls(Map.of("a", List.of("http://u:p@h/prom?k=v", 1))));
    }
}
