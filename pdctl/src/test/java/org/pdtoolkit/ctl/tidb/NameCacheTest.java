package org.pdtoolkit.ctl.tidb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;

class NameCacheTest {
    private static String table(String name) {
        return "{\"db_info\":{\"id\":2,\"db_name\":{\"O\":\"shop\"}},"
                + "\"table_info\":{\"id\":45,\"name\":{\"O\":\""
                + name
                + "\"}}}";
    }

    @Test
    void aFailureSuspendsLookupsAndANameExpiresOnlyForAWhile() {
        try (PdServer server = PdServer.abbreviated()) {
            server.on("GET /status", 200, "{\"version\":\"8\"}")
                    .on("GET /db-table/45", 500, "")
                    .on("GET /db-table/45", 200, table("a"))
                    .on("GET /db-table/45", 500, "")
                    .on("GET /db-table/45", 200, table("b"));
            Connection pd =
                    new Connection(
                            Endpoint.parseList(PdServer.unusedUrl()),
                            "",
                            "",
                            "",
                            Duration.ofMinutes(4));
            AtomicLong clock = new AtomicLong();
            List<String> notes = new ArrayList<>();
            NameCache cache =
                    new NameCache(
                            new Tidb(pd, server.url(), true),
                            false,
                            Runnable::run,
                            notes::add,
                            clock::get);
            assertNull(cache.table(45));
            assertNull(cache.table(45));
            for (String name : List.of("a", "a", "b")) {
                clock.addAndGet(TimeUnit.SECONDS.toNanos(61));
                assertEquals(name, cache.table(45).name());
                assertEquals(name, cache.table(45).name());
            }
            assertEquals(1, notes.size());
        }
    }
}
