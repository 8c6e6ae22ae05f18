package org.pdtoolkit.units;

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
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

/** Reads text as UTF-8, or in the encoding that its byte order mark names. */
public final class BomText {
    private BomText() {}

    /** Returns a reader that replaces invalid bytes. Blocks for the first three bytes. */
    public static BufferedReader reader(InputStream in) throws IOException {
        BOMInputStream bytes = withoutMark(in);
        return new BufferedReader(new InputStreamReader(bytes, charset(bytes)));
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
        BOMInputStream bytes = withoutMark(new ByteArrayInputStream(content));
        return charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes.readAllBytes())).toString();
    }

    /** Appends to a file in its existing encoding, creating the file if needed. */
    public static void append(Path file, String text) throws IOException {
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        Charset charset = charset(withoutMark(new ByteArrayInputStream(content)));
        Files.writeString(
                file, text, charset, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static BOMInputStream withoutMark(InputStream in) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
    }

    private static Charset charset(BOMInputStream bytes) throws IOException {
        return Charsets.toCharset(bytes.getBOMCharsetName(), StandardCharsets.UTF_8);
    }
}
