package org.pdtoolkit.ctl.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.api.InvalidJsonException;

/**
 * A response body as it was received. It is kept in blocks, so that a list of hundreds of megabytes
 * is neither copied nor decoded on its way to a parser or to standard output.
 */
public record Body(List<byte[]> blocks) {
    private static final int BLOCK_BYTES = 64 << 10;

    public static Body of(String text) {
        return new Body(List.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Reads a stream to its end, or returns {@code null} if it has more than {@code bytesMax}. */
    public static Body read(InputStream in, long bytesMax) throws IOException {
        List<byte[]> blocks = new ArrayList<>();
        for (long left = bytesMax; ; ) {
            byte[] block = new byte[BLOCK_BYTES];
            int count = in.readNBytes(block, 0, BLOCK_BYTES);
            left -= count;
            if (left < 0) {
                return null;
            } else if (count < BLOCK_BYTES) {
                blocks.add(Arrays.copyOf(block, count));
                return new Body(blocks);
            }
            blocks.add(block);
        }
    }

    public InputStream open() {
        return new SequenceInputStream(
                Collections.enumeration(blocks.stream().map(ByteArrayInputStream::new).toList()));
    }

    /** Passes the body to a parser, and reports its failure as an invalid response. */
    public void parse(BodyReader parser) {
        try {
            parser.read(open());
        } catch (IOException | InvalidJsonException e) {
            throw Json.invalid(e);
        }
    }

    public String text() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        blocks.forEach(all::writeBytes);
        return all.toString(StandardCharsets.UTF_8);
    }
}
