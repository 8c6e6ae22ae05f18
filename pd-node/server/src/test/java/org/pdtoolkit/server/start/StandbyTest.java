package org.pdtoolkit.server.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.storage.support.StorageFormat;
import org.pdtoolkit.tests.support.Await;

class StandbyTest {
    private Path data;

    @BeforeEach
    void createPlaceholder(@TempDir Path directory) throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        Files.createFile(data.resolve("MIGRATION"));
        Files.writeString(data.resolve(Standby.REGIONS), "pdctl regions 1\n\0\0\0\7cut");
    }

    private FutureTask<Integer> standBy() {
        FutureTask<Integer> result =
                new FutureTask<>(
                        () -> Standby.await(data, state -> {}).orElseThrow().join().size());
        Thread thread = new Thread(result);
        thread.start();
        Await.until("the standby", () -> thread.getState() == Thread.State.TIMED_WAITING);
        return result;
    }

    @Test
    void aStandbyWaitsUntilThePlaceholderIsDataEvenIfItsRegionsAreDamaged() throws Exception {
        new StorageFormat("file", 2).write(data);
        FutureTask<Integer> regions = standBy();
        assertFalse(regions.isDone());
        Files.delete(data.resolve("MIGRATION"));
        assertEquals(0, regions.get(Await.SECONDS, TimeUnit.SECONDS));
        assertFalse(Files.exists(data.resolve(Standby.REGIONS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MIGRATION", Standby.REGIONS})
    void aStandbyThatGetsNoDataNeverStartsAMember(String moved) throws IOException {
        FutureTask<Integer> regions = standBy();
        Files.move(data.resolve(moved), data.resolveSibling("aside"));
        ExecutionException failure =
                assertThrows(
                        ExecutionException.class,
                        () -> regions.get(Await.SECONDS, TimeUnit.SECONDS));
        assertTrue(failure.getCause() instanceof NodeStartException, failure.toString());
    }
}
