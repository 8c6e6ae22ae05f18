package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.server.settings.FileSettings;

/** Checks that {@code pdctl migrate check} knows exactly the schedulers and settings of pd-node. */
class MigrationFeaturesTest {
    private static final Pattern SETTING =
            Pattern.compile(
                    "(?m)^\\\\fB((schedule|replication|replication-mode|keyspace"
                            + "|pd-server|label-property)\\.[\\w.-]+|cluster-version)");

    @Test
    void theDefaultsThatPdctlAnnouncesAreThoseOfTheServer() throws IOException {
        String source =
                Files.readString(
                        Documents.ROOT.resolve(
                                "pdctl/src/main/java/org/pdtoolkit/ctl/"
                                        + "command/migrate/MemberSettings.java"));
        String table = Documents.matches(Pattern.compile("NODE_DEFAULTS =([^;]+);"), source).get(0);
        NodeConfig config =
                ((LoadResult.Start) FileSettings.load(new String[0], Map.of())).config();
        assertEquals(
                List.of(
                        "lease",
                        String.valueOf(PlacementConfig.DEFAULT_LEASE_SECONDS),
                        "tick-interval",
                        config.tickMillis() + "ms",
                        "election-interval",
                        config.tickMillis() * config.electionTicks() / 1_000 + "s",
                        "tso-save-interval",
                        PlacementConfig.DEFAULT_TSO_SAVE_INTERVAL_MILLIS / 1_000 + "s",
                        "max-request-bytes",
                        String.valueOf(config.maxRequestBytes())),
                Documents.matches(Pattern.compile("\"([^\"]+)\""), table));
    }

    @Test
    void theListInPdctlMatchesTheServer() throws IOException {
        String manual =
                Files.readString(Documents.ROOT.resolve("man/pd-node.conf.5")).replace("\\-", "-");
        List<String> expected =
                Stream.concat(
                                Stream.of(SchedulerType.values()).map(SchedulerType::text),
                                SETTING.matcher(manual).results().map(match -> match.group(1)))
                        .toList();
        Path list = Documents.ROOT.resolve("pdctl/src/main/resources/pd-node-features.txt");

        assertEquals(
                expected,
                Files.readAllLines(list).stream().filter(line -> !line.startsWith("#")).toList());
    }
}
