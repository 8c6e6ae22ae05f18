package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HeatRouteTest {
    private static final String HEAT = "/pd/api/v1/history/heat";

    @Test
    void respondsWithCompactJsonAndRejectsInvalidParameters(@TempDir Path data) throws IOException {
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            assertEquals(List.of(), ReleasedState.list(node.get(HEAT + "?step=60000"), "samples"));
            try (InputStream in = URI.create(node.clientUrl("pd1") + HEAT).toURL().openStream()) {
                String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(body.startsWith("{\"member\":\"pd1\",\"now\":"), body);
            }
            for (String query :
                    List.of("step=0", "step=1h", "step=" + Long.MAX_VALUE, "end_key=t")) {
                String error =
                        assertThrows(
                                        IllegalStateException.class,
                                        () -> node.get(HEAT + "?" + query))
                                .getMessage();
                assertTrue(error.contains(": 400 "), error);
            }
        }
    }
}
