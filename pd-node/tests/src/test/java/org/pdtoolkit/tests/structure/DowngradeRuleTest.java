package org.pdtoolkit.tests.structure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.loop.Envelope;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Checks that {@code stored-state.txt} says for every kind of stored state what the previous
 * release does with it (ADR 0022).
 */
class DowngradeRuleTest {
    private static final Path TABLE = Path.of("src/test/resources/stored-state.txt");
    private static final Pattern VERDICT = Pattern.compile("(old)|(harmless|undecodable): .{20,}");

    /** The number of kinds that release 0.10.0 has. No later kind may be listed as one of them. */
    private static final int OLD_KINDS = 135;

    private static final Pattern FILE =
            Pattern.compile("dataDir(?:\\(\\))?\\s*\\.resolve\\(([^)]+)\\)");
    private static final Pattern META_KEY = Pattern.compile("Bytes ([A-Z_]+) = Bytes\\.utf8\\(");

    private static Set<String> kinds() throws IOException {
        Set<String> kinds = new TreeSet<>();
        Arrays.stream(KeyPath.class.getFields())
                .filter(field -> !field.getType().isPrimitive())
                .forEach(field -> kinds.add("key:" + field.getName()));
        Arrays.stream(KeyPath.class.getMethods())
                .filter(method ->
                        method.getReturnType() == Bytes.class
                                && !Modifier.isStatic(method.getModifiers()))
                .forEach(method -> kinds.add("key:" + method.getName()));
        Arrays.stream(Command.Kind.values()).forEach(kind -> kinds.add("command:" + kind));
        Arrays.stream(Envelope.Kind.values()).forEach(kind -> kinds.add("entry:" + kind));
        Arrays.stream(StopMarker.values())
                .forEach(marker -> kinds.add("file:" + marker.fileName()));
        for (String module : List.of("kv", "member", "placement", "cluster", "pd-api", "server")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String source = Files.readString(file);
                    String owner = file.getFileName().toString().replace("java", "");
                    FILE.matcher(source)
                            .results()
                            .forEach(hit ->
                                    kinds.add(
                                            "file:"
                                                    + owner
                                                    + hit.group(1).replace("\"", "").strip()));
                    if (source.contains("Space.META")) {
                        META_KEY.matcher(source)
                                .results()
                                .forEach(hit -> kinds.add("meta:" + owner + hit.group(1)));
                    }
                }
            }
        }
        return kinds;
    }

    /**
     * Returns the verdict of each kind. A line has one verdict, and the lines below it its kinds.
     */
    private static Map<String, String> table() throws IOException {
        Map<String, String> verdicts = new TreeMap<>();
        String verdict = "";
        for (String line : Files.readAllLines(TABLE)) {
            if (line.startsWith(" ")) {
                for (String kind : line.strip().split(" +", -1)) {
                    verdicts.put(kind, verdict);
                }
            } else {
                verdict = line;
            }
        }
        return verdicts;
    }

    @Test
    void everyKindIsListed() throws IOException {
        Set<String> missing = kinds();
        Set<String> unused = new TreeSet<>(table().keySet());
        unused.removeAll(missing);
        missing.removeAll(table().keySet());
        assertEquals(
                Set.of(), missing, "say in " + TABLE + " what an older release does with these");
        assertEquals(Set.of(), unused, "rename these in " + TABLE);
    }

    @Test
    void everyNewKindIsHarmlessOrRefused() throws IOException {
        for (String verdict : table().values()) {
            assertTrue(VERDICT.matcher(verdict).matches(), "invalid verdict: " + verdict);
        }
        assertEquals(OLD_KINDS, Collections.frequency(table().values(), "old"));
    }
}
