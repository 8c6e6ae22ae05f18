package org.pdtoolkit.ctl.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every key format round-trips for arbitrary keys. */
class KeyTextTest {
    private static final int KEYS = 100_000;
    private static final long SEED = 20_240_607;

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    HEX                                                    | TEXT
                    7480000000000000FF2D00000000000000F8                   | t45
                    7480000000000000FF2D5F720000000000FA                   | t45_r
                    7480000000000000FF2D5F728000000000FF0000070000000000FA | t45_r7
                    7480000000000000FF2D5F698000000000FF0000020000000000FA | t45_i2
                    7480000000000000FF2D5F698000000000FF0000020000000000FB | t45_i2(NULL)
                    7800000374800000FF000000002D000000FC                   | x3/t45
                    7800000300000000FB                                     | x3
                    7200000361000000FC                                     | r3/a
                    # The same letters as those of a table are another key.
                    743435                                                 | \\16445
                    6B3031                                                 | k01
                    FF                                                     | \\377
                    """)
    void aKeyHasOneText(String hex, String text) {
        byte[] key = HexFormat.of().parseHex(hex);

        assertEquals(text, KeyText.of(key));
        assertArrayEquals(key, KeyText.parse(text));
    }

    @Test
    @Tag("slow")
    void aHundredThousandKeysComeBackFromEachForm() {
        HexFormat hex = HexFormat.of().withUpperCase();
        for (int i = 0; i < KEYS; i++) {
            byte[] key = key();
            String table = KeyText.of(key);
            check(key, table, "table");
            check(key, hex.formatHex(key), "hex");
            check(key, Keys.escape(key), "encode");
            String raw = new String(key, StandardCharsets.UTF_8);
            if (raw.indexOf('\ufffd') < 0) {
                check(key, raw, "raw");
            }
        }
    }

    private static void check(byte[] key, String text, String format) {
        byte[] back = Keys.parse(text, format);
        if (!java.util.Arrays.equals(key, back)) {
            assertEquals(
                    HexFormat.of().formatHex(key),
                    HexFormat.of().formatHex(back),
                    "seed " + SEED + ", " + format + " " + text);
        }
    }

    /** Returns a random region boundary: usually a TiDB key, with or without a keyspace prefix. */
    private byte[] key() {
        int kind = random.nextInt(12);
        if (kind == 0) {
            return bytes(random.nextInt(20));
        }
        if (kind == 1) {
            byte[] high = new byte[random.nextInt(20)];
            java.util.Arrays.fill(high, (byte) 0xff);
            return high;
        }
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        if (random.nextInt(3) == 0) {
            key.write(random.nextBoolean() ? 'x' : 'r');
            key.writeBytes(bytes(3));
        }
        if (kind == 2) {
            key.writeBytes(bytes(random.nextInt(20)));
        } else {
            table(key, kind);
        }
        byte[] encoded = Memcomparable.encode(key.toByteArray());
        if (random.nextInt(20) == 0) {
            // Truncate the key, as when a region is split in the middle of a key.
            return java.util.Arrays.copyOf(encoded, random.nextInt(encoded.length));
        }
        return encoded;
    }

    private void table(ByteArrayOutputStream key, int kind) {
        key.write('t');
        number(key);
        if (kind == 3) {
            return;
        }
        key.writeBytes((kind % 2 == 0 ? "_r" : "_i").getBytes(StandardCharsets.US_ASCII));
        if (kind >= 6) {
            boolean common = kind % 2 == 0 && random.nextBoolean();
            if (!common) {
                number(key);
            }
            for (int left = common || kind % 2 == 1 ? 1 + random.nextInt(3) : 0; left > 0; left--) {
                value(key);
            }
        }
    }

    /** Appends a random column value, preceded by TiDB's type flag. */
    private void value(ByteArrayOutputStream key) {
        int flag = new int[] {0, 1, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 250}[random.nextInt(13)];
        key.write(flag);
        if (flag == 1) {
            byte[] text = random.nextBoolean() ? bytes(random.nextInt(20)) : text();
            key.writeBytes(Memcomparable.encode(text));
        } else if (flag >= 3 && flag <= 7 && flag != 6) {
            number(key);
        } else if (flag != 0 && flag != 250) {
            // Append random bytes to simulate a decimal, a JSON value, or the zero padding of a
            // short primary key.
            key.writeBytes(bytes(random.nextInt(9)));
            key.writeBytes(new byte[random.nextInt(4)]);
        }
    }

    private byte[] text() {
        String letters = "ab'\"\\,()#/_t1 \u65e5\n";
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(12); left > 0; left--) {
            text.append(letters.charAt(random.nextInt(letters.length())));
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void number(ByteArrayOutputStream key) {
        long small = random.nextInt(2000) - 1000;
        long number = random.nextInt(4) == 0 ? random.nextLong() : small ^ Long.MIN_VALUE;
        key.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
