package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.scheduler.SchedulerType;

/** Checks that {@code pdctl migrate check} knows exactly the schedulers and settings of pd-node. */
class MigrationFeaturesTest {
    private static final Pattern SETTING =
            Pattern.compile(
                    "(?m)^\\\\fB((schedule|replication|replication-mode|keyspace"
                            + "|pd-server|label-property)\\.[\\w.-]+|cluster-version)");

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
