package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Fuzzes a parser with randomly corrupted input from a fixed seed. Set {@code -Dseed} to try other
 * inputs.
 */
public final class ParserFuzz {
    private static final Duration HANG = Duration.ofMinutes(20);
    private static final long[] BOUNDARIES = {
        0,
        1,
        -1,
        255,
        1 << 16,
        1 << 28,
        Integer.MAX_VALUE - 8,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    private ParserFuzz() {}

    /**
     * Runs the fuzz trials. Fails and reports the seed if a trial throws, hangs or allocates more
     * than the given number of bytes.
     */
    public static void run(
            int trials, long allocatedBytesMax, ThrowingConsumer<SplittableRandom> trial) {
        run(new Seeds(1, trials, false), allocatedBytesMax, trial);
    }

    /** Runs one trial per seed, as a long test does. */
    public static void run(
            Seeds seeds, long allocatedBytesMax, ThrowingConsumer<SplittableRandom> trial) {
        long first = Long.getLong("seed", seeds.first());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] seed = {first};
        assertTimeoutPreemptively(
                HANG,
                () -> {
                    for (; seed[0] < first + seeds.count(); seed[0]++) {
                        long before = threads.getCurrentThreadAllocatedBytes();
                        try {
                            trial.accept(new SplittableRandom(seed[0]));
                            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
                            assertTrue(
                                    allocated <= allocatedBytesMax, allocated + " bytes allocated");
                        } catch (Throwable failure) {
                            throw new AssertionError(
                                    "repeat with -Dseed=" + seed[0] + ": " + failure, failure);
                        }
                    }
                },
                () -> "hangs with -Dseed=" + seed[0]);
    }

    /**
     * Returns a copy of the input with one to three random corruptions, such as a length field
     * replaced by a boundary value.
     */
    public static byte[] damage(byte[] input, SplittableRandom random) {
        byte[] bytes = input.clone();
        for (int changes = 1 + random.nextInt(3); changes > 0 && bytes.length > 0; changes--) {
            bytes = change(bytes, random);
        }
        return bytes;
    }

    private static byte[] change(byte[] bytes, SplittableRandom random) {
        // Prefer early offsets, because headers come first and preallocated files end with zeros.
        int at = random.nextInt(Math.min(bytes.length, 16 << random.nextInt(14)));
        int length = Math.min(bytes.length - at, 1 + random.nextInt(1 << random.nextInt(13)));
        byte[] number =
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(BOUNDARIES[random.nextInt(BOUNDARIES.length)])
                        .array();
        switch (random.nextInt(10)) {
            case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            case 1 -> Arrays.fill(bytes, at, at + length, (byte) (random.nextBoolean() ? 0 : -1));
            case 2 ->
                    System.arraycopy(
                            bytes, at, bytes, random.nextInt(bytes.length - length + 1), length);
            case 3 -> {
                return Arrays.copyOf(bytes, random.nextBoolean() ? at : bytes.length + length);
            }
            case 4 -> {
                byte[] noise = new byte[length];
                random.nextBytes(noise);
                System.arraycopy(noise, 0, bytes, at, length);
            }
            default -> {
                int width = Math.min(bytes.length - at, 1 << random.nextInt(4));
                System.arraycopy(number, Long.BYTES - width, bytes, at, width);
            }
        }
        return bytes;
    }
}
