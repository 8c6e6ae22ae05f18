package org.pdtoolkit.units;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads text files that may start with a byte order mark, as written by some editors and
 * PowerShell. The default encoding is UTF-8.
 */
public final class BomText {
    private BomText() {}

    /**
     * Returns a reader that decodes the stream according to its byte order mark. The reader never
     * waits for more input than it needs, because the input may be interactive.
     */
    public static BufferedReader reader(InputStream in) throws IOException {
        InputStream bytes = new BufferedInputStream(in);
        Charset charset = charset(bytes);
        return new BufferedReader(new InputStreamReader(bytes, charset));
    }

    /**
     * Reads a whole file.
     *
     * @throws java.nio.charset.CharacterCodingException if the file is not valid in its encoding
     */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** Like {@link #read}, for the content of a file. */
    public static String decode(byte[] content) throws IOException {
        InputStream bytes = new ByteArrayInputStream(content);
        Charset charset = charset(bytes);
        return charset.newDecoder().decode(ByteBuffer.wrap(bytes.readAllBytes())).toString();
    }

    /** Appends to a file in its existing encoding, creating the file if needed. */
    public static void append(Path file, String text) throws IOException {
        Charset charset = UTF_8;
        if (Files.exists(file)) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
                charset = charset(in);
            }
        }
        Files.writeString(
                file, text, charset, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Consumes the byte order mark, if any, and returns the encoding. */
    private static Charset charset(InputStream bytes) throws IOException {
        bytes.mark(3);
        Charset charset =
                switch (bytes.read()) {
                    case 0xEF -> bytes.read() == 0xBB && bytes.read() == 0xBF ? UTF_8 : null;
                    case 0xFF -> bytes.read() == 0xFE ? StandardCharsets.UTF_16LE : null;
                    case 0xFE -> bytes.read() == 0xFF ? StandardCharsets.UTF_16BE : null;
                    default -> null;
                };
        if (charset == null) {
            bytes.reset();
        }
        return charset == null ? UTF_8 : charset;
    }
}
