package org.pdtoolkit.tests.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.process.NodeProcess;

class MemberStartsTest {
    @ParameterizedTest
    @CsvSource({
        "/bin/java -Xmx1g org.pdtoolkit.server.Main --name=pd1, true",
        "java org.pdtoolkit.server.Main, true",
        "java org.pdtoolkit.server.MemberHostMain, true",
        "java org.pdtoolkit.server.Main stores --stores=3, false",
        "java org.pdtoolkit.server.Main --config=a --config-check, false",
        "timeout 5 java org.pdtoolkit.server.Main, false",
        "java org.pdtoolkit.ctl.Main, false"
    })
    void toolsAndWrappersAreNotMembers(String command, boolean member) {
        assertEquals(member, MemberStarts.isMember(List.of(command.split(" "))));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: /proc")
    void eachStartCountsOnceAndOnlyForItsRun(@TempDir Path directory) {
        String run = directory.toString();
        MemberStarts starts = new MemberStarts(run);
        String script =
                "exec -a java bash -c 'echo up $$; kill -STOP $$' org.pdtoolkit.server.Main";
        try (NodeProcess node =
                new NodeProcess("pd1", directory.resolve("log"), List.of("bash", "-c", script))) {
            node.with(Map.of("TEST_RUN_PART", run + ":guides"));
            for (int start = 0; start < 2; start++) {
                node.start();
                node.awaitOutput("up " + node.pid());
                assertEquals(List.of("guides"), starts.poll());
                assertEquals(List.of(), starts.poll());
                assertEquals(List.of(), new MemberStarts(run + "0").poll());
                node.kill();
            }
        }
    }
}
