package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.config.ConfigKey;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.ConfigSchema;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.member.peer.ParserFuzz;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Bad values in files, flags and environment variables must produce either a configuration or a
 * descriptive error.
 */
class GeneratedConfigTest {
    private static final long ALLOCATED_BYTES_MAX = 256 << 20;
    private static final Pattern JDK_MESSAGE =
            Pattern.compile("java\\.[a-z.]+\\w+(Exception|Error)|Cannot invoke|For input string");

    /**
     * Matches the keys whose values the loader may resolve as host names. The test gives these keys
     * only loopback addresses or values that are not addresses.
     */
    private static final Pattern ADDRESS_KEY =
            Pattern.compile(
                    "url|addr|endpoint|join|discovery|initial-cluster$|whitelist|meta-service");

    private static final List<String> ADDRESSES =
            List.of(
                    "",
                    ",",
                    "=",
                    "http://",
                    "://",
                    "not an address",
                    "http://127.0.0.1",
                    "http://127.0.0.1:99999",
                    "http://127.0.0.1:-1",
                    "http://127.0.0.1:1/%zz",
                    "https://127.0.0.1:0",
                    "a=http://127.0.0.1:1,a=",
                    "http://[::1",
                    "127.0.0.1:1");

    /** Values that are written without quotes. */
    private static final List<String> LITERALS =
            List.of(
                    "0",
                    "-1",
                    "1",
                    "2147483647",
                    "2147483648",
                    "9223372036854775807",
                    "-9223372036854775808",
                    "18446744073709551616",
                    "0.5",
                    "1e999999999",
                    "1e-999999999",
                    "1e99999999999",
                    "nan",
                    "-inf",
                    ".nan",
                    "0x7fffffffffffffffff",
                    "true",
                    "null",
                    "[]",
                    "{}",
                    "[[1]]",
                    "[{}]",
                    "1979-05-27T07:32:00Z",
                    "*a",
                    "9".repeat(5_000),
                    "[".repeat(20_000),
                    "{a=".repeat(5_000));

    private static final List<String> STRINGS =
            List.of(
                    "",
                    " ",
                    ",",
                    "=",
                    "a=",
                    "a,,b",
                    "\\u0000",
                    "\\ud800",
                    "\u4e16",
                    "%s%n",
                    "${a}",
                    "NaN",
                    "0s",
                    "-1s",
                    "1ns",
                    "2562047h",
                    "9999999999999h",
                    "0B",
                    "8191PiB",
                    "9".repeat(5_000) + "s",
                    "a".repeat(5_000));

    /**
     * Keys that set the initial settings of a new cluster. They are not in the node's configuration
     * schema.
     */
    private static final List<String> CLUSTER_KEYS =
            List.of(
                    "schedule.leader-schedule-limit",
                    "schedule.low-space-ratio",
                    "schedule.max-store-down-time",
                    "schedule.schedulers",
                    "schedule.store-limit",
                    "replication.max-replicas",
                    "replication.location-labels",
                    "label-property.reject-leader",
                    "replication-mode.dr-auto-sync.primary-replicas",
                    "keyspace.pre-alloc",
                    "controller.request-unit.read-base-cost",
                    "pd-server.flow-round-by-digit",
                    "schedule",
                    "a.".repeat(5_000) + "a");

    @TempDir Path directory;

    @Test
    @Tag("slow")
    void badValues() {
        ParserFuzz.run(500, ALLOCATED_BYTES_MAX, this::load);
    }

    /** Half of a surrogate pair, which a YAML escape can produce, is in no file name. */
    @ParameterizedTest
    @ValueSource(strings = {"--log-outputs=", "--auth-token=jwt,sign-method=RS256,pub-key="})
    void aNameThatIsNoPathIsRefused(String flag) {
        LoadResult result = ConfigLoader.load(new String[] {flag + (char) 0xD800}, Map.of());

        String error = assertInstanceOf(LoadResult.Exit.class, result).stderrText();
        assertTrue(error.contains("expected a path"), error);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void manyBadValues() {
        ParserFuzz.run(Seeds.ofLongRun(1, 100_000), ALLOCATED_BYTES_MAX, this::load);
    }

    private void load(SplittableRandom random) throws IOException {
        boolean yaml = random.nextInt(4) == 0;
        StringBuilder text = new StringBuilder();
        List<String> flags = new ArrayList<>();
        Map<String, String> environment = new HashMap<>();
        boolean addresses = false;
        for (int keys = 1 + random.nextInt(3); keys > 0; keys--) {
            ConfigKey<?> row = any(ConfigSchema.options(), random);
            int source = random.nextInt(6);
            String key =
                    source == 2
                            ? any(CLUSTER_KEYS, random)
                            : row.fileKeys().isEmpty() ? row.name() : any(row.fileKeys(), random);
            boolean address =
                    ADDRESS_KEY.matcher(row.name()).find() || ADDRESS_KEY.matcher(key).find();
            addresses |= address;
            boolean quoted = address || random.nextBoolean();
            String value = any(address ? ADDRESSES : quoted ? STRINGS : LITERALS, random);
            switch (source) {
                case 0 -> flags.add("--" + row.name() + "=" + value);
                case 1 -> environment.put(row.environmentName(), value);
                default ->
                        text.append(key)
                                .append(yaml ? ": " : " = ")
                                .append(quoted ? '"' + value + '"' : value)
                                .append('\n');
            }
        }
        byte[] content = text.toString().getBytes(StandardCharsets.UTF_8);
        Path file = directory.resolve(yaml ? "pd.yaml" : "pd.toml");
        Files.write(
                file,
                addresses || random.nextInt(4) > 0 ? content : ParserFuzz.damage(content, random));
        flags.add("--config=" + file);
        if (ConfigLoader.load(flags.toArray(String[]::new), environment)
                        instanceof LoadResult.Exit exit
                && exit.code() != LoadResult.EXIT_OK) {
            assertTrue(exit.stderrText().startsWith("pd-node: "), exit.stderrText());
            assertFalse(JDK_MESSAGE.matcher(exit.stderrText()).find(), exit.stderrText());
        }
    }

    private static <T> T any(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
