package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the JVM flags that {@code scripts/pd-node} sets. */
class LauncherTest {
    @ParameterizedTest
    @CsvSource({"1g, 512, 512", "16g, 8192, 8192", "256g, 28000, 32768"})
    void theDefaultHeapIsHalfTheMemoryUpToTheLimitOfCompressedReferences(
            String memory, long leastMib, long mostMib) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("../../scripts/pd-node", "--version").redirectErrorStream(true);
        builder.environment().remove("PD_NODE_JAVA_OPTS");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=" + memory + " -XX:+PrintCommandLineFlags");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);

        Matcher heap = Pattern.compile("-XX:MaxHeapSize=(\\d+)").matcher(output);
        assertTrue(heap.find(), output);
        long mib = Long.parseLong(heap.group(1)) >> 20;
        assertTrue(leastMib <= mib && mib <= mostMib, mib + " MiB");
    }
}
