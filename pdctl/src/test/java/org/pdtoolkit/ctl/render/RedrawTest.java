package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RedrawTest {
    @Test
    void onlyALineThatLeavesColumnsFreeIsErasedToItsEnd() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console.Tty tty = new Console.Tty(true, true, true, 4);
        Console console =
                new Console(InputStream.nullInputStream(), out, out, Map.of("TERM", "xterm"), tty);

        console.redraw("full\n区域\n\033[1mab\033[0m\n", false);

        String written = out.toString(StandardCharsets.UTF_8);
        assertTrue(written.contains("full\n区域\n\033[1mab\033[0m\033[K\n"), written);
    }
}
