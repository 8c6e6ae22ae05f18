package org.pdtoolkit.ctl.cli;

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

/** Text as editors and PowerShell save it: UTF-8, or what the mark at the beginning says. */
public final class MarkedText {
    private MarkedText() {}

    /** Reads no further than it must, since somebody may be typing. */
    static BufferedReader reader(InputStream in) throws IOException {
        InputStream bytes = new BufferedInputStream(in);
        Charset charset = charset(bytes);
        return new BufferedReader(new InputStreamReader(bytes, charset));
    }

    /**
     * All of a file.
     *
     * @throws java.nio.charset.CharacterCodingException when it is no such text
     */
    public static String read(Path file) throws IOException {
        InputStream bytes = new ByteArrayInputStream(Files.readAllBytes(file));
        Charset charset = charset(bytes);
        return charset.newDecoder().decode(ByteBuffer.wrap(bytes.readAllBytes())).toString();
    }

    /** Adds to a file, which need not be there. */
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

    /** Reads the mark, if there is one. */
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
