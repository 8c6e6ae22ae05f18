package org.pdtoolkit.net.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;

class AccessRulesTest {
    private static HttpCall call(String field, String value) {
        return new HttpCall(
                "GET",
                "/health",
                List.of(new HttpField(field, value)),
                new byte[0],
                new InetSocketAddress(0),
                new CompletableFuture<>());
    }

    @ParameterizedTest
    @CsvSource({
        "etcd.example,       true",
        "etcd.example:2379,  true",
        "'[::1]:2379',       true",
        "'[::1]',            true",
        "evil.example,       false",
        "'',                 false",
        "etcd.example.evil,  false"
    })
    void onlyListedHostsMayBeNamed(String host, boolean allowed) {
        Set<String> hosts = Set.of("etcd.example", "::1");
        AccessRules plain = new AccessRules(Set.of("*"), hosts, false);
        assertEquals(allowed, plain.checkHost(call("Host", host)).isEmpty());
        AccessRules tls = new AccessRules(Set.of("*"), hosts, true);
        assertEquals(Optional.empty(), tls.checkHost(call("Host", host)));
    }

    @Test
    void refusedHostsGetTheOriginalsStatus() {
        AccessRules rules = new AccessRules(Set.of("*"), Set.of("a"), false);
        assertEquals(421, rules.checkHost(call("Host", "b")).orElseThrow().status());
    }

    @ParameterizedTest
    @CsvSource({
        "*,                       http://a.example,       *",
        "http://a.example,        http://a.example,       http://a.example",
        "HTTP://A.example:80/,    http://a.example,       http://a.example",
        "https://[::1]:443,       https://[::1],          https://[::1]",
        "http://a.example,        http://b.example,",
        "http://a.example,        https://a.example,",
        "http://a.example,        http://a.example:8080,",
        "http://a.example,        http://a.example.evil,",
        "http://a.example,        null,",
        "http://a.example,        *,",
        "http://a.example,        '',"
    })
    void onlyListedOriginsReachTheHandler(String listed, String origin, String allowed) {
        AccessRules rules = new AccessRules(Set.of(listed), Set.of("*"), true);
        AtomicBoolean handled = new AtomicBoolean();
        HttpReply reply =
                rules.apply(
                                call("Origin", origin),
                                call -> {
                                    handled.set(true);
                                    return CompletableFuture.completedFuture(HttpReply.empty(200));
                                })
                        .toCompletableFuture()
                        .join();

        assertEquals(allowed != null, handled.get());
        assertEquals(allowed != null ? 200 : 403, reply.status());
        assertEquals(
                Optional.ofNullable(allowed),
                reply.fields().stream()
                        .filter(field -> field.name().equals("Access-Control-Allow-Origin"))
                        .map(HttpField::value)
                        .findFirst());
    }
}
