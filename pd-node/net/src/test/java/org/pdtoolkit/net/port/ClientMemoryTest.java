package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ClientMemoryTest {
    @Test
    void theLastQuarterIsForSmallAccounts() {
        ClientMemory memory = new ClientMemory("test", "tests", 6_400, 0);
        ClientMemory.Reservation large = memory.account("large").reservation();
        assertTrue(large.add(4_800));
        assertFalse(large.add(1));
        for (int i = 0; i < 16; i++) {
            assertTrue(memory.account(i).reservation().add(100));
        }
        assertFalse(memory.account("late").reservation().add(1));
        assertTrue(large.add(-1));
        large.close();
        large.add(-100);
        assertEquals(1_600, memory.usedBytes());
        assertEquals(2, memory.refusals());
    }

    @Test
    void theFreeBytesAreAlwaysAvailable() {
        ClientMemory.Account account = new ClientMemory("test", "tests", 0, 10).account("client");
        assertTrue(account.reservation().add(10));
        assertFalse(account.reservation().add(1));
    }
}
