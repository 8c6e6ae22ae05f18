package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaintextTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, true",
        "127.8.0.1, true",
        "::1, true",
        "192.0.2.7, false",
        "2001:db8::1, false"
    })
    void loopbackMeansTheClientsAddress(String host, boolean local) {
        InetSocketAddress client = new InetSocketAddress(host, 1);
        assertEquals(local, Plaintext.LOOPBACK.allows(client));
        assertTrue(Plaintext.ALL.allows(client));
        assertFalse(Plaintext.NONE.allows(client));
    }
}
