package org.pdtoolkit.kv.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberUrlTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    URL,                         SCHEME, HOST,          PORT
                    http://my_host:2380,         http,   my_host,       2380
                    HTTPS://H:1,                 https,  H,             1
                    http://10.0.1.11:2379,       http,   10.0.1.11,     2379
                    http://knöten.example:2380,  http,   knöten.example, 2380
                    http://[::1]:2380,           http,   [::1],         2380
                    http://[fe80::1%25eth0]:2380, http,  [fe80::1%eth0], 2380
                    unix://localhost:7,          unix,   localhost,     7
                    """)
    void readsWhatEtcdReads(String text, String scheme, String host, int port) {
        assertEquals(new MemberUrl(scheme, host, port), MemberUrl.of(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "h:1",
                "http://h",
                "http://:1",
                "http://h:port",
                "http://a b:1",
                "http://me@h:1",
                "http://h:1/",
                "http://h:1?a",
                "http://[::1:1",
                "http://a,b:1"
            })
    void refusesWhatHasNoHostAndPort(String text) {
        assertFalse(MemberUrl.isValid(text));
    }

    @ParameterizedTest
    @CsvSource({"' HTTP://H:1 ', http://H:1", "h:1, h:1", "'', ''"})
    void keepsUrlsAsEtcdKeepsThem(String text, String kept) {
        assertEquals(kept, MemberUrl.normalize(text));
    }
}
