package org.pdtoolkit.ctl.command.debug;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.cli.Spool;

class KeyRanksTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {1_000, 20_000, Long.MAX_VALUE})
    void keysInAnyOrderGetTheirRankWithAnyHeap(long heapBytes) throws IOException {
        List<Integer> numbers = new ArrayList<>(IntStream.rangeClosed(1, 1_000).boxed().toList());
        Random random = new Random(1);
        try (Spool spool = new Spool(folder)) {
            KeyRanks ranks = new KeyRanks(spool, heapBytes);
            Collections.shuffle(numbers, random);
            numbers.forEach(number -> ranks.add("%04x".formatted(number)));
            ranks.sort();

            Collections.shuffle(numbers, random);
            for (int number : numbers) {
                assertEquals(
                        "%010d".formatted(number), ranks.replacement("%04X".formatted(number)));
            }
            assertThrows(IllegalStateException.class, () -> ranks.replacement("0000"));
            assertThrows(IllegalStateException.class, () -> ranks.replacement("FFFF"));
        }
    }
}
