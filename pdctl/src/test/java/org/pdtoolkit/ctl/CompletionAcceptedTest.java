package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.Completion;
import org.pdtoolkit.schedule.option.Setting;

/** Types each value that Tab offers for an argument, and expects no usage error. */
@Tag("slow")
class CompletionAcceptedTest {
    /** These commands wait for a cluster, or run another command. */
    private static final Pattern SKIPPED = Pattern.compile("(wait|watch|help|source|top)( .*)?");

    private static final Pattern MISSING_SAMPLE =
            Pattern.compile("no such file|unknown context|table names are turned off");

    /** The positions that are tried in an argument of many words. */
    private static final int WORDS_MAX = 4;

    @TempDir Path home;

    private final String closed = PdServer.unusedUrl();
    private final Set<String> rejected = new TreeSet<>();
    private int tried;

    private List<String> sample(CompletionSource source) {
        return List.of(
                switch (source) {
                    case LEARNERS, MEMBERS -> "pd1";
                    case SCHEDULERS -> "balance-leader-scheduler";
                    case SETTINGS -> "leader-schedule-policy";
                    case FILES -> home.resolve("file").toString();
                    case MEMBER_URLS -> closed;
                    case STORE_ADDRESSES -> "127.0.0.1:1";
                    case STORE_LABELS -> "zone=z1";
                    case LABELS -> "zone";
                    case KEYS -> "7480";
                    case TABLES -> "shop.orders";
                    case VERSIONS -> "8.5.0";
                    case DATACENTRES -> "dc-1";
                    case TIMESTAMP -> "435994838032056321";
                    case NOW -> "1700000000";
                    case RULE_GROUPS, KEYSPACES, CONTEXTS, LABEL_VALUES, DATABASES -> "name";
                    case RULE_IDS, META_SERVICE_GROUPS, SERVICES, SAFEPOINT_SERVICES -> "name";
                    case STORES, MEMBER_IDS, REGIONS, KEYSPACE_IDS -> "1";
                });
    }

    private List<String> offered(List<String> line) {
        return Completion.of(line, "", this::sample).stream()
                .filter(suggestion -> suggestion.summary() == null)
                .map(Completion.Suggestion::text)
                // Tab leaves these open, and the user types the rest.
                .map(text -> text.replaceFirst("=$", "=z1").replaceFirst("://$", "://pd4:2380"))
                .toList();
    }

    private static List<String> plus(List<String> line, String word) {
        return Stream.concat(line.stream(), Stream.of(word)).toList();
    }

    /** Returns the usage error of the line, unless further offered words make it acceptable. */
    private String usageError(List<String> line, int wordsLeft) {
        List<String> words = new ArrayList<>(List.of("-u", closed, "--tidb", "off", "--dry-run"));
        words.addAll(line);
        Cli cli =
                Cli.run(
                        Map.of("HOME", home.toString()),
                        InputStream.nullInputStream(),
                        words.toArray(String[]::new));
        // Only a complaint about the word counts. A command may also need a flag, or a real file.
        if (cli.exit() != ExitCode.USAGE.number()
                || !cli.err().contains(line.getLast())
                || MISSING_SAMPLE.matcher(cli.err()).find()) {
            return "";
        }
        List<String> following = offered(line).isEmpty() ? List.of("1") : offered(line);
        for (String next : wordsLeft == 0 ? List.<String>of() : following) {
            if (usageError(plus(line, next), wordsLeft - 1).isEmpty()) {
                return "";
            }
        }
        return cli.err().lines().findFirst().orElseThrow();
    }

    @Test
    void everyOfferedValueIsAccepted() {
        for (String path : CommandTree.byPath().keySet()) {
            List<String> line = List.of(path.split(" ", -1));
            for (int word = 0; word < WORDS_MAX && !SKIPPED.matcher(path).matches(); word++) {
                List<String> values = offered(line);
                if (values.isEmpty()) {
                    break;
                }
                for (String value : values) {
                    tried++;
                    String error = usageError(plus(line, value), 2);
                    if (!error.isEmpty()) {
                        rejected.add(String.join(" ", line) + " " + value + " => " + error);
                    }
                }
                line = plus(line, values.get(0));
            }
        }

        assertEquals("", String.join("\n", rejected));
        assertTrue(tried > 300, "tried only " + tried);
    }

    @Test
    void aSettingIsOfferedOnlyValuesOfItsKind() {
        for (Setting setting : Setting.values()) {
            List<String> values = offered(List.of("config", "set", setting.path()));
            String pattern =
                    switch (setting.kind()) {
                        case SWITCH -> "true|false";
                        case COUNT -> "\\d+";
                        case RATIO -> "[\\d.]+";
                        case DURATION -> "\\d+[smh]";
                        case TEXT, WORDS ->
                                setting.choices().isEmpty()
                                        ? "(?!true|false).*"
                                        : String.join("|", setting.choices());
                    };
            assertTrue(
                    values.stream().allMatch(value -> value.matches(pattern)),
                    setting + " " + values);
        }
        assertEquals(
                List.of("count", "size"),
                offered(List.of("config", "set", "leader-schedule-policy")));
        assertEquals(
                List.of("add-peer", "remove-peer"), offered(List.of("store", "limit", "1", "30")));
    }
}
