package org.pdtoolkit.cluster.region;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.history.Coverage;
import org.pdtoolkit.cluster.history.HistoryStream;

/**
 * Reads the hot region history of release 0.3.0 and earlier: one file of JSON lines for each day in
 * UTC. The files stay as they are until they expire, so that a downgrade still finds them.
 *
 * <p>Thread-safe. All methods block.
 */
public final class LegacyHotRegionFiles {
    /** The name of the directory within the data directory. */
    public static final String DIRECTORY = "hot-regions";

    static final long DAY_MILLIS = 86_400_000;

    private static final Logger LOG = LogManager.getLogger(LegacyHotRegionFiles.class);
    private static final String SUFFIX = ".jsonl";
    private static final Pattern TIME = Pattern.compile("\"update_time\":(\\d{1,18})");

    private final Path folder;

    LegacyHotRegionFiles(Path dataDir) {
        folder = dataDir.resolve(DIRECTORY);
    }

    /** Returns the files by the start of their day in Unix milliseconds. */
    private NavigableMap<Long, Path> files() {
        NavigableMap<Long, Path> byDay = new TreeMap<>();
        File[] files = folder.toFile().listFiles((parent, name) -> name.endsWith(SUFFIX));
        for (File file : files == null ? new File[0] : files) {
            try {
                LocalDate day = LocalDate.parse(file.getName().replace(SUFFIX, ""));
                byDay.put(day.toEpochDay() * DAY_MILLIS, file.toPath());
            } catch (DateTimeParseException e) {
                LOG.debug("ignoring {}, which is not named after a day", file);
            }
        }
        return byDay;
    }

    /**
     * Reads the entries, except for invalid lines such as the partial line that a crash can leave.
     *
     * @param skip whether the entries of an inclusive time range are unwanted
     * @return a gap for each file that could not be read
     */
    List<Coverage.Gap> read(BiPredicate<Long, Long> skip, Consumer<HotRegionEntry> entries) {
        List<Coverage.Gap> gaps = new ArrayList<>();
        for (Map.Entry<Long, Path> file : files().entrySet()) {
            long first = file.getKey();
            long last = first + DAY_MILLIS - 1;
            try {
                if (!skip.test(first, last)) {
                    read(file.getValue(), skip, entries);
                }
            } catch (IOException e) {
                LOG.warn("cannot read {}: {}", file.getValue(), e.toString());
                gaps.add(
                        new Coverage.Gap(
                                HistoryStream.HOT_REGIONS, first, last, Coverage.Cause.DAMAGED, 0));
            }
        }
        return gaps;
    }

    private static void read(
            Path file, BiPredicate<Long, Long> skip, Consumer<HotRegionEntry> entries)
            throws IOException {
        // Unlike Files.lines, this reader does not fail on bytes that are not UTF-8.
        try (BufferedReader in =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                Matcher found = TIME.matcher(line);
                long time = found.find() ? Long.parseLong(found.group(1)) : -1;
                HotRegionEntry entry =
                        time < 0 || skip.test(time, time) ? null : HotRegionJson.parse(line);
                if (entry != null) {
                    entries.accept(entry);
                }
            }
        }
    }

    /** Deletes the files of the days that ended before a time. */
    void expire(long beforeMillis) {
        for (Path file : files().headMap(beforeMillis - DAY_MILLIS, true).values()) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.debug("cannot delete the expired file {}: {}", file, e.toString());
            }
        }
    }
}
