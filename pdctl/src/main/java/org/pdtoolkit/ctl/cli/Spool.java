package org.pdtoolkit.ctl.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;

/**
 * Holds data in a compressed temporary file. The file has mode 0600 and is unlinked when it is
 * opened, so nothing remains after a crash.
 *
 * <p>Thread-safe. A failure of the file is an {@link UncheckedIOException}, which distinguishes it
 * from the {@link IOException} of a member that does not respond.
 */
public final class Spool implements Closeable {
    private static final int CHUNK_BYTES = 256 << 10;

    private final FileChannel file;
    private final AtomicLong end = new AtomicLong();

    private record Chunk(long position, int storedBytes, int bytes) {}

    public Spool(Path directory) throws IOException {
        file =
                FileChannel.open(
                        Files.createTempFile(directory, ".pdctl-", ".spool"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Creates a spool in {@code TMPDIR}, or else in Java's temporary directory. */
    public static Spool inTemporaryDirectory() throws IOException {
        String directory = System.getenv().getOrDefault("TMPDIR", "");
        return new Spool(
                Path.of(directory.isEmpty() ? System.getProperty("java.io.tmpdir") : directory));
    }

    /** Stored data, which can be read any number of times. */
    public final class Data {
        private final List<Chunk> chunks = new ArrayList<>();

        public long size() {
            return chunks.stream().mapToLong(Chunk::bytes).sum();
        }

        public InputStream open() {
            Iterator<Chunk> rest = chunks.iterator();
            return new SequenceInputStream(
                    new Enumeration<InputStream>() {
                        @Override
                        public boolean hasMoreElements() {
                            return rest.hasNext();
                        }

                        @Override
                        public InputStream nextElement() {
                            return new ByteArrayInputStream(read(rest.next()));
                        }
                    });
        }

        public String text() {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            chunks.forEach(chunk -> all.writeBytes(read(chunk)));
            return all.toString(StandardCharsets.UTF_8);
        }
    }

    /** A stream that becomes {@link Data}. Not thread-safe. */
    public final class Output extends OutputStream {
        private final Data data = new Data();
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            buffer.write(bytes, from, length);
            if (buffer.size() >= CHUNK_BYTES) {
                writeChunk();
            }
        }

        private void writeChunk() {
            data.chunks.add(append(buffer.toByteArray()));
            buffer.reset();
        }

        public Data finish() {
            writeChunk();
            return data;
        }
    }

    public Output create() {
        return new Output();
    }

    public Data store(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Output output = create();
        output.write(bytes, 0, bytes.length);
        return output.finish();
    }

    /** Stores at most the first {@code bytesMax} bytes of a stream. */
    public Data store(InputStream in, long bytesMax) throws IOException {
        Output output = create();
        byte[] buffer = new byte[1 << 16];
        for (long left = bytesMax; left > 0; ) {
            int count = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                break;
            }
            output.write(buffer, 0, count);
            left -= count;
        }
        return output.finish();
    }

    private Chunk append(byte[] bytes) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try {
            try (OutputStream out = new DeflaterOutputStream(packed, deflater, 1 << 13)) {
                out.write(bytes);
            }
            long position = end.getAndAdd(packed.size());
            ByteBuffer buffer = ByteBuffer.wrap(packed.toByteArray());
            while (buffer.hasRemaining()) {
                file.write(buffer, position + buffer.position());
            }
            return new Chunk(position, packed.size(), bytes.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
    }

    private byte[] read(Chunk chunk) {
        ByteBuffer buffer = ByteBuffer.allocate(chunk.storedBytes());
        Inflater inflater = new Inflater();
        try {
            while (buffer.hasRemaining()) {
                if (file.read(buffer, chunk.position() + buffer.position()) < 0) {
                    throw new EOFException("the temporary file was truncated");
                }
            }
            byte[] bytes = new byte[chunk.bytes()];
            inflater.setInput(buffer.array());
            if (inflater.inflate(bytes) != bytes.length) {
                throw new EOFException("the temporary file is damaged");
            }
            return bytes;
        } catch (IOException | DataFormatException e) {
            throw new UncheckedIOException(new IOException(e.getMessage(), e));
        } finally {
            inflater.end();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
