package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;

/**
 * A file of checksummed 4096-byte blocks with atomic updates. A power loss keeps either all or none
 * of the writes since the last {@link #force}, and reads detect corruption.
 *
 * <pre>
 *  0  magic 8      "PDBLOCKS"
 *  8  version 4    1
 * 12  salt 8       random
 * 20  crc32c 4     of bytes 0..20
 * 24  block 0: content 4096 | crc32c 4    of the salt, the block's number, and the content
 *     block 1: …
 * </pre>
 *
 * <p>Writes are buffered in memory. {@link #force} appends them as one batch to the {@link
 * Journal}, a {@code *.journal} file next to this one:
 *
 * <pre>
 * length 8 | count 4 | { number 8 | head 2 | tail 2 | head bytes | tail bytes } …
 * </pre>
 *
 * <p>{@code length} is the file length in blocks. One long run of zeros in each block is omitted.
 * When the journal is full, a checkpoint writes the blocks in place and syncs them before the
 * journal starts its next round. Opening the file replays the journal. A block is thus overwritten
 * only while the journal holds its content, so a torn block is never read.
 *
 * <p>Only one thread may write. Any thread may call {@link #read} and {@link #length}, except
 * during {@link #discard}.
 */
final class BlockFile implements AutoCloseable {
    static final int BLOCK = 4096;
    static final int HEADER = 24;
    static final int SLOT = BLOCK + 4;
    static final String JOURNAL = ".journal";

    private static final long MAGIC = 0x5044424c4f434b53L;
    private static final int VERSION = 1;
    private static final int RUN_BLOCKS_MAX = 64;
    private static final byte[] ZEROS = new byte[BLOCK];

    /** The search for zeros probes at this distance, so it may miss a shorter run. */
    private static final int ZEROS_MIN = 64;

    /** Keeps every file offset within a {@code long}. */
    private static final long BLOCKS_MAX = Long.MAX_VALUE / SLOT;

    /**
     * Limits the memory of the blocks that await a checkpoint, as a multiple of the journal size.
     * Blocks take more space in memory because the journal omits zeros.
     */
    private static final int HELD_FACTOR = 4;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final long journalBytes;
    private final Opener opener;

    // Set when the file is opened, or by create() if it was missing.
    private FileChannel channel;
    private Journal journal;
    private long salt;

    private final int heldBlocksMax;

    /** Blocks written since the last {@link #force}. */
    private final Map<Long, byte[]> pending = new ConcurrentHashMap<>();

    /** Blocks that are in the journal but not yet checkpointed. */
    private final Map<Long, byte[]> journaled = new ConcurrentHashMap<>();

    private volatile long length;
    private long durableLength;
    private volatile long fileBytes;

    /** Whether the file is corrupt, and was opened only to read what remains. */
    private boolean salvaging;

    private BlockFile(Path path, long journalBytes, Opener opener) {
        this.path = path;
        this.journalBytes = journalBytes;
        this.opener = opener;
        this.heldBlocksMax = (int) (journalBytes * HELD_FACTOR / BLOCK);
    }

    /** Opens the block file or its journal. New files must be accessible only to the owner. */
    interface Opener {
        FileChannel open(Path path, OpenOption... options) throws IOException;
    }

    /**
     * Opens the file, creating it if necessary.
     *
     * @param journalBytes size of the journal; journaled blocks take up to four times as much
     *     memory
     * @throws IOException on an I/O error, including a full disk
     * @throws StorageException.Corrupt if the file or its journal is corrupt or missing
     * @throws StorageException.Incompatible if the format version is not supported
     */
    static BlockFile open(Path path, long journalBytes, Opener opener) throws IOException {
        BlockFile file = openUnchanged(path, journalBytes, opener, false);
        file.createIfMissing();
        return file;
    }

    /**
     * Like {@link #open}, but takes a missing file for an empty one. Call {@link #createIfMissing}
     * before {@link #force}.
     *
     * @param untilDamage whether to end the replay of a corrupt journal early, for reading only
     */
    static BlockFile openUnchanged(Path path, long journalBytes, Opener opener, boolean untilDamage)
            throws IOException {
        BlockFile file = new BlockFile(path, journalBytes, opener);
        Path journalPath = journalOf(path);
        if (Files.exists(path)) {
            file.load(untilDamage);
        } else if (Files.exists(journalPath) && Files.size(journalPath) != 0) {
            throw Fuse.corrupt(
                    path,
                    0,
                    "that the file is missing",
                    "the block file for the journal " + journalPath);
        }
        return file;
    }

    static Path journalOf(Path path) {
        return path.resolveSibling(path.getFileName() + JOURNAL);
    }

    void createIfMissing() throws IOException {
        if (channel == null) {
            create(path, journalOf(path), opener);
            long unsaved = length;
            load(false);
            length = unsaved;
        }
    }

    private void load(boolean untilDamage) throws IOException {
        salvaging = untilDamage;
        Path journalPath = journalOf(path);
        FileChannel journalChannel = null;
        boolean ready = false;
        try {
            channel = opener.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            salt = readHeader(path, channel);
            if (!Files.exists(journalPath)) {
                throw Fuse.corrupt(
                        journalPath, 0, "that the file is missing", "the journal of " + path);
            }
            journalChannel =
                    opener.open(journalPath, StandardOpenOption.READ, StandardOpenOption.WRITE);
            JournalScan.Result found =
                    untilDamage
                            ? JournalScan.scanUntilDamage(journalPath, journalChannel, salt)
                            : JournalScan.scan(journalPath, journalChannel, salt);
            journal = new Journal(journalPath, journalChannel, salt, journalBytes, found);
            replayJournal(found);
            if (!found.batches().isEmpty()) {
                journalChannel.force(false); // Sync: the journal may be only in the page cache.
            }
            ready = true;
        } finally {
            if (!ready) {
                closeAll(channel, journalChannel);
            }
        }
    }

    private static void closeAll(FileChannel... channels) throws IOException {
        for (FileChannel channel : channels) {
            if (channel != null) {
                channel.close();
            }
        }
    }

    /**
     * Creates the journal first and the block file second. A block file without a journal therefore
     * always means data loss, never an interrupted creation.
     */
    private static void create(Path path, Path journalPath, Opener opener) throws IOException {
        opener.open(
                        journalPath,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)
                .close();
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        header.putLong(MAGIC).putInt(VERSION).putLong(RANDOM.nextLong());
        header.putInt(headerCrc(header));
        DurableFiles.replace(path, header.array());
    }

    private static int headerCrc(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, HEADER - 4);
        return (int) crc.getValue();
    }

    private static long readHeader(Path path, FileChannel channel) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        readFully(channel, header, 0);
        if (header.hasRemaining()
                || header.getLong(0) != MAGIC
                || header.getInt(HEADER - 4) != headerCrc(header)) {
            throw Fuse.corrupt(
                    path, 0, "a header with a wrong checksum", "a valid block file header");
        }
        if (header.getInt(8) != VERSION) {
            throw new StorageException.Incompatible(
                    path
                            + ": written in block file version "
                            + header.getInt(8)
                            + ", but this program reads only version "
                            + VERSION
                            + ". Use the release that wrote the file, or a newer one");
        }
        return header.getLong(12);
    }

    private void replayJournal(JournalScan.Result found) throws IOException {
        long blocksInPlace = Math.max(0, channel.size() - HEADER) / SLOT;
        length = blocksInPlace;
        if (found.round() == 0 && blocksInPlace > 0) {
            throw Fuse.corrupt(
                    journal.path(),
                    0,
                    "nothing",
                    "a checkpoint record at the start of the journal");
        }
        long shortest = 0;
        for (int i = 0; i < found.batches().size(); i++) {
            ByteBuffer batch = found.batches().get(i);
            try {
                decode(batch);
            } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
                throw Fuse.corrupt(
                        journal.path(),
                        0,
                        "an invalid size or number in batch " + (found.round() + i),
                        "a list of blocks");
            }
            shortest = i == 0 ? length : Math.min(shortest, length);
            journaled.keySet().removeIf(block -> block >= length);
        }
        // Detect truncation. A crash may have interrupted a checkpoint that was shrinking the file,
        // which may have grown again since. The journal has all blocks beyond its shortest length.
        if (blocksInPlace < shortest) {
            throw Fuse.corrupt(path, channel.size(), "the end of the file", shortest + " blocks");
        }
        durableLength = length;
        fileBytes = channel.size();
    }

    private void decode(ByteBuffer batch) {
        length = Objects.checkIndex(batch.getLong(), BLOCKS_MAX);
        for (int i = batch.getInt(); i > 0; i--) {
            long number = Objects.checkIndex(batch.getLong(), BLOCKS_MAX);
            int head = batch.getShort();
            int tail = batch.getShort();
            byte[] block = new byte[BLOCK];
            batch.get(block, 0, head).get(block, BLOCK - tail, tail);
            journaled.put(number, block);
        }
    }

    Path path() {
        return path;
    }

    /**
     * Returns the length in bytes, including pending writes. Always a multiple of {@link #BLOCK}.
     */
    long length() {
        return length * BLOCK;
    }

    /** Returns the size on disk, including the journal. */
    long bytesOnDisk() {
        return fileBytes;
    }

    /** Returns whether the next {@link #checkpoint} will shorten the file. */
    boolean awaitsTruncation() throws IOException {
        return channel != null && channel.size() > offsetOf(durableLength);
    }

    /** Returns the number of bytes written since the last {@link #force}. */
    long pendingBytes() {
        return pending.size() * (long) BLOCK;
    }

    /** Writes whole blocks to memory. Reads see them immediately. */
    void write(long position, ByteBuffer source) {
        if (position % BLOCK != 0 || source.remaining() % BLOCK != 0) {
            throw new IllegalArgumentException(
                    source.remaining()
                            + " bytes at offset "
                            + position
                            + " are not aligned to the 4096-byte block size");
        }
        long number = position / BLOCK;
        while (source.hasRemaining()) {
            byte[] block = new byte[BLOCK];
            source.get(block);
            pending.put(number++, block);
        }
        length = Math.max(length, number);
    }

    void truncate(long bytes) {
        long blocks = (bytes + BLOCK - 1) / BLOCK;
        if (blocks < length) {
            length = blocks;
            pending.keySet().removeIf(number -> number >= blocks);
        }
    }

    /**
     * Reads the range {@code [position, position + bytes)}.
     *
     * @throws StorageException.Corrupt if a block has a wrong checksum or the range extends beyond
     *     the end of the file
     */
    ByteBuffer read(long position, int bytes) throws IOException {
        long until = position + bytes;
        if (position < 0 || until > length()) {
            throw Fuse.corrupt(
                    path,
                    offsetOf(length),
                    "the end of the file",
                    bytes + " bytes of data at position " + position);
        }
        ByteBuffer target = ByteBuffer.allocate(bytes);
        long last = Math.floorDiv(until - 1, BLOCK);
        for (long number = position / BLOCK; number <= last; ) {
            byte[] held = inMemoryBlock(number);
            if (held != null) {
                copy(held, 0, number, position, target);
                number++;
            } else {
                int count = 1;
                while (count < RUN_BLOCKS_MAX
                        && number + count <= last
                        && inMemoryBlock(number + count) == null) {
                    count++;
                }
                readFromDisk(number, count, position, target);
                number += count;
            }
        }
        return target.rewind();
    }

    /**
     * Reads a header or footer of MVStore, which checks those of the recent chunks when it opens. A
     * salvage accepts one from a damaged block, because it holds no data.
     */
    ByteBuffer readFrame(long position, int bytes) throws IOException {
        try {
            return read(position, bytes);
        } catch (StorageException.Corrupt e) {
            if (!salvaging || position % BLOCK + bytes > BLOCK) {
                throw e;
            }
            ByteBuffer raw = ByteBuffer.allocate(bytes);
            readFully(channel, raw, offsetOf(position / BLOCK) + position % BLOCK);
            return raw.rewind();
        }
    }

    private byte[] inMemoryBlock(long number) {
        byte[] block = pending.get(number);
        return block != null ? block : journaled.get(number);
    }

    /**
     * Copies the part of a block that overlaps {@code target}, which starts at {@code position}.
     */
    private static void copy(byte[] from, int at, long number, long position, ByteBuffer target) {
        long start = Math.max(position, number * BLOCK);
        long end = Math.min(position + target.capacity(), (number + 1) * BLOCK);
        target.put(
                (int) (start - position),
                from,
                at + (int) (start - number * BLOCK),
                (int) (end - start));
    }

    private void readFromDisk(long number, int count, long position, ByteBuffer target)
            throws IOException {
        ByteBuffer raw = ByteBuffer.allocate(count * SLOT);
        readFully(channel, raw, offsetOf(number));
        for (int i = 0; i < count; i++) {
            if (isValid(raw, i, number + i)) {
                copy(raw.array(), i * SLOT, number + i, position, target);
            } else {
                copy(readAgain(number + i), 0, number + i, position, target);
            }
        }
    }

    private boolean isValid(ByteBuffer raw, int index, long number) {
        int at = index * SLOT;
        return raw.position() >= at + SLOT
                && raw.getInt(at + BLOCK) == crc(number, raw.array(), at);
    }

    /**
     * Rereads a block under the checkpoint lock, because the first read may have raced with a
     * checkpoint that was writing the block.
     */
    private synchronized byte[] readAgain(long number) throws IOException {
        byte[] held = inMemoryBlock(number);
        if (held != null) {
            return held;
        }
        ByteBuffer raw = ByteBuffer.allocate(SLOT);
        readFully(channel, raw, offsetOf(number));
        if (!isValid(raw, 0, number)) {
            throw Fuse.corrupt(
                    path,
                    offsetOf(number),
                    raw.hasRemaining()
                            ? "the end of the file"
                            : "block " + number + " with a wrong checksum",
                    "a complete block with a valid checksum");
        }
        return raw.array();
    }

    private static long offsetOf(long number) {
        return HEADER + number * SLOT;
    }

    private int crc(long number, byte[] bytes, int at) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(salt).putLong(number).flip());
        crc.update(bytes, at, BLOCK);
        return (int) crc.getValue();
    }

    /**
     * Blocks until all writes are on stable storage.
     *
     * @throws IOException on an I/O error; if the disk is full, the writes stay pending and the
     *     call can be retried
     */
    void force() throws IOException {
        if (!pending.isEmpty() || length != durableLength) {
            appendBatch();
        }
    }

    /** Like {@link #force}, but writes and syncs the journal even if nothing has changed. */
    void appendBatch() throws IOException {
        ByteBuffer batch = encode(pending, length);
        if (!journal.hasRoomFor(batch.remaining())
                || journaled.size() + pending.size() > heldBlocksMax && !journaled.isEmpty()) {
            checkpoint();
        }
        journal.append(batch);
        // Add the blocks to the "journaled" map before clearing the "pending" map, so that a
        // concurrent reader always finds each block in one of the two.
        journaled.putAll(pending);
        pending.clear();
        if (length < durableLength) {
            journaled.keySet().removeIf(number -> number >= length);
        }
        durableLength = length;
        fileBytes = channel.size() + journal.allocated();
    }

    /**
     * Writes all journaled blocks to their final position in the file, syncs them, and then empties
     * the journal.
     */
    void checkpoint() throws IOException {
        if (journaled.isEmpty() && journal.isFresh()) {
            return;
        }
        synchronized (this) {
            writeInPlace(new TreeMap<>(journaled));
            if (awaitsTruncation()) {
                channel.truncate(offsetOf(durableLength));
            }
            channel.force(false);
            journaled.clear();
        }
        journal.startRound(encode(Map.of(), durableLength));
        fileBytes = channel.size() + journal.allocated();
    }

    private void writeInPlace(TreeMap<Long, byte[]> blocks) throws IOException {
        ByteBuffer run = ByteBuffer.allocate(Math.min(blocks.size(), RUN_BLOCKS_MAX) * SLOT);
        long start = 0;
        long next = 0;
        for (Map.Entry<Long, byte[]> entry : blocks.entrySet()) {
            long number = entry.getKey();
            if (run.position() > 0 && (number != next || !run.hasRemaining())) {
                writeFully(channel, run.flip(), offsetOf(start));
                run.clear();
            }
            if (run.position() == 0) {
                start = number;
            }
            run.put(entry.getValue()).putInt(crc(number, entry.getValue(), 0));
            next = number + 1;
        }
        if (run.position() > 0) {
            writeFully(channel, run.flip(), offsetOf(start));
        }
    }

    private static ByteBuffer encode(Map<Long, byte[]> blocks, long length) {
        ByteBuffer batch = ByteBuffer.allocate(12 + blocks.size() * (12 + BLOCK));
        batch.putLong(length).putInt(blocks.size());
        blocks.forEach((number, block) -> {
            int head = BLOCK;
            int tail = 0;
            for (int probe = 0; probe < BLOCK; probe += ZEROS_MIN) {
                if (block[probe] != 0) {
                    continue;
                }
                int start = probe;
                while (start > 0 && block[start - 1] == 0) {
                    start--;
                }
                int zeros = Arrays.mismatch(block, probe, BLOCK, ZEROS, probe, BLOCK);
                int end = zeros < 0 ? BLOCK : probe + zeros;
                if (end - start > BLOCK - head - tail) {
                    head = start;
                    tail = BLOCK - end;
                }
                probe = end / ZEROS_MIN * ZEROS_MIN;
            }
            batch.putLong(number).putShort((short) head).putShort((short) tail);
            batch.put(block, 0, head).put(block, BLOCK - tail, tail);
        });
        return batch.flip();
    }

    /** Discards the writes since the last {@link #force}. */
    void discard() {
        pending.clear();
        length = durableLength;
    }

    /** Closes the files and discards pending writes. The journal is replayed at the next open. */
    @Override
    public void close() throws IOException {
        closeAll(channel, null);
        if (journal != null) {
            journal.close();
        }
    }

    static void readFully(FileChannel channel, ByteBuffer target, long position)
            throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int n = channel.read(target, at);
            if (n < 0) {
                return;
            }
            at += n;
        }
    }

    static void writeFully(FileChannel channel, ByteBuffer source, long position)
            throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }
}
