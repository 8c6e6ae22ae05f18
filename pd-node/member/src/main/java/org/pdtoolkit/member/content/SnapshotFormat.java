package org.pdtoolkit.member.content;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * The format of a snapshot file that a client saves.
 *
 * <pre>
 *  0                          n                      512·k          512·k + 32
 *  +--------------------------+----------------------+--------------+
 *  | content, ContentFormat   | zeros, fewer than 512| SHA-256 (32) |   of everything before it
 *  +--------------------------+----------------------+--------------+
 * </pre>
 *
 * <p>The content has an empty log head, the applied state with its membership configuration, the
 * pairs of {@code HISTORY} and {@code META}, and no snapshot block. etcd clients require the
 * padding and the trailing digest: the file size modulo 512 must be 32.
 */
public final class SnapshotFormat {
    public static final int UNIT_BYTES = 512;
    public static final int DIGEST_BYTES = 32;

    /**
     * The partitions of the store that are replicated through Raft, and so belong in a snapshot.
     */
    public static final List<Space> SPACES = List.of(Space.HISTORY, Space.META);

    private SnapshotFormat() {}

    /**
     * Writes the store's data and the padding, using bounded memory. The same data always produces
     * the same bytes.
     *
     * @param fromEncrypted whether to mark the snapshot as that of an encrypted member
     */
    public static void write(OrderedStore.View view, boolean fromEncrypted, OutputStream target)
            throws IOException {
        CountingStream out = new CountingStream(target);
        write(
                view,
                fromEncrypted ? ContentEncoder.fromEncrypted(out) : new ContentEncoder(out),
                out);
    }

    private static void write(OrderedStore.View view, ContentEncoder encoder, CountingStream out)
            throws IOException {
        encoder.log(new ContentSink.LogHead(Optional.empty(), HardState.EMPTY, 0, 0));
        encoder.state(view.applied());
        for (Space space : SPACES) {
            Iterator<OrderedStore.Pair> pairs = view.scan(space, null, null);
            while (pairs.hasNext()) {
                encoder.pair(space, pairs.next());
            }
        }
        encoder.end();
        out.write(new byte[(int) (-out.bytes & (UNIT_BYTES - 1))]);
        out.flush();
    }

    /** Returns the number of bytes that {@link #write} writes. Scans all the data to compute it. */
    public static long size(OrderedStore.View view) throws IOException {
        CountingStream out = new CountingStream(OutputStream.nullOutputStream());
        write(view, ContentEncoder.withoutDigest(out), out);
        return out.bytes;
    }

    private static final class CountingStream extends OutputStream {
        private final OutputStream target;
        private long bytes;

        CountingStream(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            target.write(b);
            bytes++;
        }

        @Override
        public void write(byte[] source, int from, int length) throws IOException {
            target.write(source, from, length);
            bytes += length;
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }
    }
}
