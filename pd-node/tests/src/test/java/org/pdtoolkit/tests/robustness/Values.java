package org.pdtoolkit.tests.robustness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.pdtoolkit.schedule.scheduler.SchedulerType;

/**
 * Supplies the field values of one generated request. Values are plausible ones from {@code
 * values.txt}, but each may be replaced by a bad value. The probability of that is chosen at random
 * for each request.
 */
final class Values {
    static final int STORES = 5;
    static final int REGIONS = 12;
    static final long FIRST_REGION = 10;

    /** A marker in a string that is later replaced by invalid UTF-8; see {@link #withRawBytes}. */
    private static final String NOT_UTF8 = "<no-utf8>";

    private static final double[] BAD_RATES = {0, 0.03, 0.1, 0.1, 0.3, 0.6};

    private static final List<Long> INTEGERS =
            List.of(
                    0L,
                    1L,
                    -1L,
                    2L,
                    255L,
                    65_536L,
                    1L << 18,
                    (1L << 24) - 1,
                    1L << 24,
                    (1L << 31) - 1,
                    1L << 31,
                    -(1L << 31),
                    (1L << 32) - 1,
                    1L << 32,
                    (1L << 53) + 1,
                    Long.MAX_VALUE / 1_000_000_000,
                    Long.MAX_VALUE / 1_000,
                    1L << 62,
                    Long.MAX_VALUE - 1,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE,
                    -2L);

    private static final List<Double> REALS =
            List.of(
                    Double.NaN,
                    Double.POSITIVE_INFINITY,
                    Double.NEGATIVE_INFINITY,
                    Double.MAX_VALUE,
                    -Double.MAX_VALUE,
                    Double.MIN_VALUE,
                    -0.0,
                    -1.0,
                    0.5,
                    1e19,
                    1e300,
                    1e-300);

    static final List<String> DURATIONS =
            List.of(
                    "0s",
                    "-1s",
                    "1ns",
                    "1ms",
                    "8760h",
                    "2562047h",
                    "-2562047h",
                    "9999999999h",
                    "1h1h1h");

    private static final List<String> STRINGS =
            List.of(
                    "",
                    " ",
                    "\0",
                    "a\nb",
                    "/",
                    "a/b",
                    "..",
                    "../..",
                    "%",
                    "%zz",
                    "%s%n%d",
                    ",",
                    "a,,b",
                    "\"",
                    "\\",
                    "{}",
                    "null",
                    "true",
                    "\u00e9\u4e16\ud83d\ude00",
                    "\ud800",
                    NOT_UTF8,
                    "a" + NOT_UTF8,
                    "$1",
                    "(",
                    "(a+)+$",
                    "a{1000}{1000}",
                    ".*",
                    "0",
                    "ff",
                    "f",
                    "00",
                    "NaN",
                    "Inf",
                    "-Infinity",
                    "99999999999.0.0",
                    "v0.0.0-",
                    "0001-01-01T00:00:00Z",
                    "default",
                    "DEFAULT",
                    "gc_worker",
                    "all");

    /** A row of {@code values.txt}. */
    record Row(Pattern pattern, List<String> values, boolean pinned) {}

    /**
     * The ids and addresses that requests may refer to.
     *
     * @param listener URL of a socket that this test owns
     * @param firstStore the first of {@link #STORES} consecutive store ids
     * @param learner a learner's member id
     */
    record World(long clusterId, String listener, long firstStore, long learner) {}

    private static final List<Row> ROWS = readRows();
    private static final Map<String, Optional<Row>> ROW_BY_FIELD = new ConcurrentHashMap<>();

    private final SplittableRandom random;
    private final World world;
    private final String target;
    private final double badRate;
    private final int subject;
    private boolean usedBad;

    Values(SplittableRandom random, World world, String target) {
        this.random = random;
        this.world = world;
        this.target = target;
        this.badRate = BAD_RATES[random.nextInt(BAD_RATES.length)];
        this.subject = random.nextInt(REGIONS - 1);
    }

    private static List<Row> readRows() {
        List<Row> rows = new ArrayList<>();
        try (InputStream in = Values.class.getResourceAsStream("values.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    String[] sides = line.split(" [-=]> ");
                    rows.add(
                            new Row(
                                    Pattern.compile(sides[0]),
                                    List.of(sides[1].split(",")),
                                    line.contains(" => ")));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }

    private Optional<Row> row(String path) {
        return ROW_BY_FIELD.computeIfAbsent(
                target + " " + path,
                field ->
                        ROWS.stream()
                                .filter(row -> row.pattern().matcher(field).find())
                                .findFirst());
    }

    World world() {
        return world;
    }

    boolean usedBad() {
        return usedBad;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Decides whether this field gets a bad value. */
    boolean bad(String path) {
        return random.nextDouble() < badRate && forceBad(path);
    }

    /**
     * Returns whether {@code values.txt} allows a bad value for this field. If so, records that the
     * request contains a bad value.
     */
    boolean forceBad(String path) {
        boolean allowed = !row(path).map(Row::pinned).orElse(false);
        usedBad |= allowed;
        return allowed;
    }

    /** Decides whether a field is left out. */
    boolean omitted(String path) {
        List<String> values = row(path).map(Row::values).orElse(List.of());
        if (values.contains("-")) {
            return any(values).equals("-") && !bad(path);
        }
        return oneIn(4) && bad(path);
    }

    /** Returns a list length. Only top-level lists of a request become very long. */
    int length(String path, int depth) {
        if (oneIn(2) && bad(path)) {
            return depth <= 1 && oneIn(30) ? 2_000 : any(List.of(0, 0, 4, depth <= 2 ? 20 : 5));
        }
        return path.endsWith("peers") || path.endsWith("store_ids")
                ? 3
                : path.endsWith(".keys") ? 2 : 1 + random.nextInt(4) / 3;
    }

    /**
     * Returns a plausible value for a field.
     *
     * @param index the position of the field, or of its nearest enclosing element, in a list
     * @param otherwise the values to choose from if {@code values.txt} has no row for the field
     */
    String plausible(String path, int index, List<String> otherwise) {
        List<String> values =
                row(path).map(Row::values).orElse(otherwise).stream()
                        .filter(value -> !value.equals("-"))
                        .toList();
        String value = any(values.isEmpty() ? otherwise : values);
        int variable = value.indexOf('$');
        return variable < 0
                ? value
                : value.substring(0, variable)
                        + variable(value.substring(variable + 1), path, index);
    }

    private Object variable(String name, String path, int index) {
        boolean ofPeer = name.startsWith("peer");
        int region = ofPeer ? subject : subject + index + (path.contains("right") ? 1 : 0);
        return switch (name) {
            case "listener" -> world.listener();
            case "cluster" -> Long.toUnsignedString(world.clusterId());
            case "learner" -> Long.toUnsignedString(world.learner());
            case "store" -> world.firstStore() + (subject + index) % STORES;
            case "region" -> FIRST_REGION + region;
            case "neighbour" -> FIRST_REGION + region + 1;
            case "peer" -> peerId(region, index);
            case "peerStore" -> world.firstStore() + index % STORES;
            case "start" -> key(region);
            case "end" -> key(region + 1);
            case "bound" -> key(subject + index);
            case "inside" -> "6b%02x%02x0000000000fa".formatted(subject, index % 255 + 1);
            case "subject" -> subject % 3;
            case "index" -> index;
            case "scheduler" -> any(List.of(SchedulerType.values())).text();
            case "now" -> System.currentTimeMillis() / 1_000;
            case "ago" -> System.currentTimeMillis() / 1_000 - 60;
            case "timestamp" -> System.currentTimeMillis() << 18;
            default ->
                    throw new IllegalArgumentException("unknown variable in values.txt: " + name);
        };
    }

    static long peerId(int region, int index) {
        return (FIRST_REGION + region) * 10 + index + 1;
    }

    /** Returns the start key of a region, in TiKV's encoding and in hex. */
    static String key(int region) {
        return "6b" + HexFormat.of().toHexDigits((byte) region) + "000000000000f9";
    }

    long badInteger() {
        return any(INTEGERS);
    }

    double badReal() {
        return any(REALS);
    }

    /** Returns a JSON number literal that may be out of range for every numeric type. */
    String badNumber() {
        return switch (random.nextInt(6)) {
            case 0 -> Long.toUnsignedString(badInteger());
            case 1 ->
                    any(
                            List.of(
                                    "0.5",
                                    "-0.0",
                                    "1e19",
                                    "1e308",
                                    "-1e308",
                                    "1e999",
                                    "1e-320",
                                    "1e-999999999",
                                    "0e999999999",
                                    "18446744073709551616",
                                    "9".repeat(300)));
            default -> Long.toString(badInteger());
        };
    }

    String badString() {
        return switch (random.nextInt(8)) {
            case 0 -> badNumber();
            // Use the key of a random region, which may invert a range or make ranges overlap.
            case 1 -> key(random.nextInt(REGIONS));
            case 2 -> any(List.of("a", "9", "1s", "/a", "(")).repeat(oneIn(20) ? 70_000 : 300);
            case 3 -> any(oneIn(2) ? DURATIONS : STRINGS);
            default -> any(STRINGS);
        };
    }

    /**
     * Replaces each {@link #NOT_UTF8} placeholder in an encoded request with invalid UTF-8 bytes of
     * the same length.
     */
    static byte[] withRawBytes(byte[] encoded) {
        return new String(encoded, StandardCharsets.ISO_8859_1)
                .replace(NOT_UTF8, "\u00c3(\u00ff\u00fe\u0080\u00ed\u00a0\u0080\u00c0")
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
