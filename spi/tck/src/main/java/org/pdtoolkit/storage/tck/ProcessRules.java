package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/**
 * Tests that only one process at a time can open a data directory (rule PRV-03), on the real file
 * system. Applies to backends with the {@code DURABLE} capability.
 */
interface ProcessRules extends KitSubject {
    private void assumeDurable() {
        assumeTrue(
                provider().capabilities().contains(Capability.DURABLE),
                "the backend lacks the capability " + Capability.DURABLE);
    }

    private Process start() throws IOException {
        return KitProcess.start(KitProcess.class, this, directory(), "hold");
    }

    /**
     * Returns the child's {@code OPEN} or {@code LOCKED} line, or its whole output if it exits
     * without printing either.
     */
    private static String readOpenResult(Process process) throws IOException {
        StringBuilder text = new StringBuilder();
        BufferedReader reader = process.inputReader();
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            if (line.equals(KitProcess.OPEN) || line.equals(KitProcess.LOCKED)) {
                return line;
            }
            text.append(line).append('\n');
        }
        return text.toString();
    }

    @Test
    default void PRV_03_anotherProcessIsRefusedEvenAfterARefusalInThisOne() throws Exception {
        assumeDurable();
        try (Storage storage = open()) {
            storage.log().initialize(KitData.METADATA);
            assertThrows(StorageException.Locked.class, this::open);
            Process other = start();
            try {
                assertEquals(KitProcess.LOCKED, readOpenResult(other));
            } finally {
                other.destroyForcibly().waitFor();
            }
            storage.log().append(KitData.hard(1, 1, 0), KitData.entries(1, 2, 1));
        }
    }

    @Test
    default void PRV_03_LOG_03_ORD_06_aKilledProcessLeavesItsDataAndNoLock() throws Exception {
        assumeDurable();
        Process other = start();
        try {
            assertEquals(KitProcess.OPEN, readOpenResult(other));
            StorageException refusal = assertThrows(StorageException.Locked.class, this::open);
            assertTrue(refusal.getMessage().contains(directory().toString()));
        } finally {
            other.destroyForcibly().waitFor();
        }
        try (Storage storage = open()) {
            assertEquals(KitProcess.WRITES, storage.log().lastIndex());
            assertEquals(KitProcess.WRITES, storage.ordered().applied().index());
        }
    }
}
