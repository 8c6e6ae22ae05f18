package org.pdtoolkit.storage.encryption;

import com.google.crypto.tink.StreamingAead;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;

/** Gives random access to a stream of any size, without a plain copy on the disk. */
public final class ScratchFile {
    private static final byte[] NO_PLACE = {};

    private ScratchFile() {}

    /**
     * Copies a stream to an unlinked temporary file, under a key that exists only in memory.
     *
     * @return a read-only channel of the content. Closing it releases the file
     */
    public static SeekableByteChannel copyOf(InputStream in) throws IOException {
        String directory =
                System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir"));
        StreamingAead cipher = new DataKey(DataKey.newSecret()).streams();
        FileChannel file =
                FileChannel.open(
                        Files.createTempFile(Path.of(directory), "pd-node", null),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        SeekableByteChannel content = null;
        try {
            try (OutputStream out = cipher.newEncryptingStream(new LeftOpen(file), NO_PLACE)) {
                in.transferTo(out);
            }
            content = cipher.newSeekableDecryptingChannel(file.position(0), NO_PLACE);
            return content;
        } catch (GeneralSecurityException e) {
            throw DataKey.unsupported(e);
        } finally {
            if (content == null) {
                file.close();
            }
        }
    }

    private static final class LeftOpen extends FilterOutputStream {
        LeftOpen(FileChannel file) {
            super(Channels.newOutputStream(file));
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() {
            // The channel is read next.
        }
    }
}
