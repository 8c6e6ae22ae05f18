package org.pdtoolkit.ctl.command.debug;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.Spool;

/**
 * Replaces each key by its rank among all keys of a bundle, which reveals nothing but their order.
 * Add all keys, call {@link #sort}, and then ask for the replacements.
 *
 * <p>The keys are sorted on disk, and one in {@link #BLOCK_KEYS} stays in memory. Keys are hex
 * strings of either case. Not thread-safe.
 */
final class KeyRanks {
    private static final int BLOCK_KEYS = 64;
    private static final int RANK_DIGITS = 10;

    /** The heap that an element of a {@link TreeSet} needs besides its characters. */
    private static final int ELEMENT_BYTES = 96;

    private final Spool spool;
    private final long runBytesMax;
    private final TreeSet<String> unsorted = new TreeSet<>();
    private long unsortedBytes;
    private final List<Spool.Data> runs = new ArrayList<>();
    private final List<String> firstKeys = new ArrayList<>();
    private final List<Spool.Data> blocks = new ArrayList<>();

    /** The blocks that were read last. Regions come in key order, but logs and events do not. */
    private final Map<Integer, List<String>> loaded = new HashMap<>();

    private long loadedBytes;

    /** The smallest key of a run that the merge has not yet taken. */
    private record Head(String key, Iterator<String> rest) {}

    /**
     * Creates an empty set of keys.
     *
     * @param runBytesMax the heap to use for sorting, and afterwards for lookups
     */
    KeyRanks(Spool spool, long runBytesMax) {
        this.spool = spool;
        this.runBytesMax = runBytesMax;
    }

    void add(String key) {
        if (!key.isEmpty() && unsorted.add(key.toUpperCase(Locale.ROOT))) {
            unsortedBytes += key.length() + ELEMENT_BYTES;
            if (unsortedBytes >= runBytesMax) {
                writeRun();
            }
        }
    }

    private void writeRun() {
        Spool.Output run = spool.create();
        for (String key : unsorted) {
            byte[] line = (key + "\n").getBytes(StandardCharsets.US_ASCII);
            run.write(line, 0, line.length);
        }
        runs.add(run.finish());
        unsorted.clear();
        unsortedBytes = 0;
    }

    void sort() {
        writeRun();
        PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::key));
        for (Spool.Data run : runs) {
            Reader reader = new InputStreamReader(run.open(), StandardCharsets.US_ASCII);
            advance(heads, new BufferedReader(reader).lines().iterator());
        }
        List<String> block = new ArrayList<>();
        String previous = "";
        while (!heads.isEmpty()) {
            Head head = heads.remove();
            advance(heads, head.rest());
            if (!head.key().equals(previous)) {
                previous = head.key();
                block.add(previous);
            }
            if (block.size() == BLOCK_KEYS || heads.isEmpty() && !block.isEmpty()) {
                firstKeys.add(block.get(0));
                blocks.add(spool.store(String.join("\n", block)));
                block.clear();
            }
        }
    }

    private static void advance(PriorityQueue<Head> heads, Iterator<String> run) {
        if (run.hasNext()) {
            heads.add(new Head(run.next(), run));
        }
    }

    /**
     * Returns the replacement of a key that was added: its rank in ten decimal digits, which are
     * also valid hex. The empty key stays empty.
     */
    String replacement(String key) {
        if (key.isEmpty()) {
            return key;
        }
        String upper = key.toUpperCase(Locale.ROOT);
        int found = Collections.binarySearch(firstKeys, upper);
        int index = found >= 0 ? found : -found - 2;
        int position = index < 0 ? -1 : Collections.binarySearch(block(index), upper);
        if (position < 0) {
            throw new IllegalStateException("a key was not added before sorting");
        }
        String rank = Long.toString((long) index * BLOCK_KEYS + position + 1);
        return "0".repeat(RANK_DIGITS - rank.length()) + rank;
    }

    private List<String> block(int index) {
        if (loadedBytes >= runBytesMax && !loaded.containsKey(index)) {
            loaded.clear();
            loadedBytes = 0;
        }
        return loaded.computeIfAbsent(
                index,
                missing -> {
                    loadedBytes += blocks.get(index).size() + BLOCK_KEYS * ELEMENT_BYTES;
                    return blocks.get(index).text().lines().toList();
                });
    }
}
