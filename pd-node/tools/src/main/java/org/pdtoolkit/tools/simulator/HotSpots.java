package org.pdtoolkit.tools.simulator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The load on single keys, in addition to the uniform writes. Its writes update existing rows, so
 * regions do not grow from them. Used only on the simulator thread.
 */
final class HotSpots {
    /** The rate of a hot spot that a file or a test requests. */
    static final double MIB_PER_SECOND = 8;

    private static final String WRITE_FILE = "hot-write";
    private static final String READ_FILE = "hot-read";

    /**
     * The load on one key, in MiB per second.
     *
     * @param position from 0, the start of the key space, to 1, its end
     */
    record Spot(double position, double writeMib, double readMib) {}

    private final boolean tidb;
    private final Map<String, Spot> requested = new TreeMap<>();

    /** The last problem reported for each file, so that it is printed once. */
    private final Map<String, String> problems = new HashMap<>();

    /** Creates the load; {@code tidb} adds that of {@code --workload tidb}. */
    HotSpots(boolean tidb) {
        this.tidb = tidb;
    }

    void moveWrites(double position) {
        requested.put(WRITE_FILE, new Spot(position, MIB_PER_SECOND, 0));
    }

    /** Reads the positions in the files hot-write and hot-read. An invalid file changes nothing. */
    void readFiles(Path dir, Consumer<String> warning) {
        for (String name : List.of(WRITE_FILE, READ_FILE)) {
            String problem = readFile(dir.resolve(name), name);
            if (!problem.equals(problems.put(name, problem)) && !problem.isEmpty()) {
                warning.accept("ignoring " + dir.resolve(name) + ": " + problem);
            }
        }
    }

    private String readFile(Path file, String name) {
        String text;
        try {
            text = Files.exists(file) ? Files.readString(file, StandardCharsets.UTF_8) : null;
        } catch (NoSuchFileException deleted) {
            text = null;
        } catch (IOException e) {
            return "cannot read it as UTF-8 text";
        }
        if (text == null) {
            requested.remove(name);
            return "";
        }
        String number = text.replace("\ufeff", "").strip();
        if (!number.matches("0?\\.\\d+|0|1(\\.0+)?")) {
            // A file is empty for a moment while it is rewritten.
            return number.isEmpty() ? "" : "expected a position from 0 to 1, such as 0.25";
        }
        double position = Double.parseDouble(number);
        if (name.equals(WRITE_FILE)) {
            moveWrites(position);
        } else {
            requested.put(name, new Spot(position, 0, MIB_PER_SECOND));
        }
        return "";
    }

    /** Returns the hot spots at a time in milliseconds. */
    List<Spot> at(long millis) {
        List<Spot> spots = new ArrayList<>(requested.values());
        if (!tidb) {
            return spots;
        }
        // Table 101 takes inserts at its end, in waves.
        spots.add(new Spot(0.199, 2.5 + 2 * Math.sin(2 * Math.PI * phase(millis, 150)), 0.2));
        // The index of table 102 has a burst every 100 s.
        if (phase(millis, 100) < 0.2) {
            spots.add(new Spot(0.21, 5, 1));
        }
        // A batch job reads table 103 and rewrites the rows of table 104, then pauses.
        double progress = phase(millis, 180) / 0.8;
        if (progress < 1) {
            spots.add(new Spot(0.45 + 0.15 * progress, 0, 12));
            spots.add(new Spot(0.65 + 0.15 * progress, MIB_PER_SECOND, 0));
        }
        // One row of table 105 is read all the time.
        spots.add(new Spot(0.9, 0, 4));
        return spots;
    }

    /** Returns the elapsed share of the current period, from 0 to 1. */
    private static double phase(long millis, long periodSeconds) {
        return Math.floorMod(millis, periodSeconds * 1_000) / (periodSeconds * 1_000.0);
    }
}
